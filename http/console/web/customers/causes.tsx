// Why a customer or key is refused, with the buttons that put it right.

import type { ReactElement } from 'react';
import { query } from '../api';
import { Icon, Opener } from '../parts/icons';
import { Trouble } from '../parts/trouble';
import { useReading, type Reading } from '../reading';
import type { RefusalCause, RefusalCauses } from '../schema';
import { hasRoom, namedQuotasOf, quotaOf, shareOf } from '../screens/quota';
import { may } from '../session';
import { text } from '../text';
import { relative } from '../text/formats';
import type { Key, LedgerEvent, Page } from '../types';
import './customers.css';
import type { Remedy } from './remedy';
import { Sentence } from './sentence';

export function causesPath(workspace: string, subject: Record<string, string>): string {
  return `workspaces/${workspace}/usage:refusals${query(subject)}`;
}

// An account can block its keys before any of them has been refused.
function blocksOf(account: Key): RefusalCause[] {
  const { id, name, suspendedAt, expiresAt } = account;
  const [quota, share] = [quotaOf(account), shareOf(account)];
  const block = {
    ...{ by: 'account', account: id, accountName: name, keyId: id, keyName: name },
    ...{ resolved: false, count: 0, total: 0, keys: 0, firstAt: '', lastAt: '', values: [] },
  };
  const blocks: RefusalCause[] = [];
  if (suspendedAt) blocks.push({ ...block, code: 'suspended', effectiveAt: suspendedAt });
  if (expiresAt && account.status === 'expired') {
    blocks.push({ ...block, code: 'expired', effectiveAt: expiresAt });
  }
  if (quota && share && !hasRoom(quota)) {
    blocks.push({ ...block, code: 'quota_exceeded', quota: { ...quota, ...share } });
  }
  for (const [exceeded, one] of namedQuotasOf(account)) {
    const { limit, window, used = 0, remaining = 0, resetsAt = null } = one;
    const named = { limit, window, used, remaining, resetsAt, total: used + remaining };
    if (!hasRoom(one)) blocks.push({ ...block, code: 'quota_exceeded', exceeded, quota: named });
  }
  return blocks;
}

function withBlocks(causes: RefusalCause[], account?: Key | null): RefusalCause[] {
  const open = causes.filter((one) => one.by === 'account' && !one.resolved);
  const blocks = (account ? blocksOf(account) : []).map(
    (block) =>
      open.find((one) => one.code === block.code && one.exceeded === block.exceeded) ?? block,
  );
  return [...new Set([...blocks, ...causes])];
}

function remediesOf({ code, by, resolved, exceeded }: RefusalCause): [Remedy['kind'], string][] {
  if (resolved || (by !== 'key' && by !== 'account')) return [];
  if (exceeded) return [['edit', text.causeRaise]];
  if (code === 'quota_exceeded') {
    return [
      ['quota', text.causeRaise],
      ['credit', text.unitsActions.credit],
    ];
  }
  if (code === 'rate_limited') return [['rate', text.causeRaise]];
  if (code === 'suspended') return [['resume', text.keyResume]];
  const edit = by === 'account' ? text.actionsEdit : text.causeEdit;
  return /expired|insufficient_scope|_not_allowed/.test(code) ? [['edit', edit]] : [];
}

interface Properties {
  reading: Reading<RefusalCauses>;
  account?: Key | null;
  onRemedy: (remedy: Remedy) => void;
}

const unfolded = 2;

export function Causes({ reading, account, onRemedy }: Properties): ReactElement {
  const { body, problem, again } = reading;
  const causes = body ? withBlocks(body.causes, account) : [];
  const banners = causes.map((cause, index) => (
    <Cause
      key={`${cause.code} ${cause.keyId} ${cause.exceeded}`}
      {...{ cause, onRemedy }}
      isFirst={index === 0}
    />
  ));
  return (
    <section className="causes" aria-label={text.causeTitle} aria-busy={!body && !problem}>
      <Trouble problem={problem} again={again} />
      {!body && !problem && (
        <p className="banner">
          <span className="skeleton" />
        </p>
      )}
      {body?.complete && causes.length === 0 && (
        <div className="banner good">
          <Icon name="check" />
          <p>
            <strong>{text.causeNone}</strong>
            <span className="small">{text.causeNoneHelp}</span>
          </p>
        </div>
      )}
      {banners.slice(0, unfolded)}
      {causes.length > unfolded && (
        <details>
          <Opener>{text.causeMore(causes.length - unfolded)}</Opener>
          <div className="causes">{banners.slice(unfolded)}</div>
        </details>
      )}
      {body?.complete === false && <p className="banner warn">{text.causePartial}</p>}
    </section>
  );
}

interface CauseProperties extends Pick<Properties, 'onRemedy'> {
  cause: RefusalCause;
  isFirst: boolean;
}

function Cause({ cause, isFirst, onRemedy }: CauseProperties): ReactElement {
  const { code, by, count, total, resolved, effectiveAt } = cause;
  const id = ((by === 'account' || cause.exceeded) && cause.account) || cause.keyId;
  const tone = resolved ? 'good' : 'bad';
  return (
    <div className={isFirst ? `banner ${tone}` : 'banner'}>
      <Icon name={resolved ? 'check' : 'warn'} />
      <p>
        <Sentence of={cause} />
        {code === 'suspended' && effectiveAt && may('events:read') && (
          <SuspensionReason key={effectiveAt} id={id} />
        )}
        {count > 0 && (
          <span className="small">
            {text.causeLast(relative(Math.min(Date.parse(cause.lastAt), Date.now())))}{' '}
            {total > count && text.causeEarlier(total - count)}
          </span>
        )}
      </p>
      {may('keys:write') &&
        remediesOf(cause).map(([kind, label]) => (
          <button key={kind} type="button" onClick={() => onRemedy({ kind, id })}>
            {label}…
          </button>
        ))}
    </div>
  );
}

function SuspensionReason({ id }: { id: string }): ReactElement | null {
  const { body } = useReading<Page<LedgerEvent>>(`keys/${id}/events?order=newest&limit=200`);
  const reason = body?.items.find(({ type }) => type === 'KeySuspended')?.reason;
  return reason ? (
    <>
      {' '}
      {text.formReason}: <q>{reason}</q>
    </>
  ) : null;
}
