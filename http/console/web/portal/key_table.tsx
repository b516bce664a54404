// The table of keys. A row opens and shows the details and the use of its key.

import { useState, type ReactElement } from 'react';
import { Facts } from '../parts/facts';
import { Icon } from '../parts/icons';
import { TableLayout, type Column } from '../parts/table_layout';
import { Hint, When } from '../parts/when';
import { hintOf, lastUseOf } from '../past';
import { limitedScopes, withheldFrom } from '../scopes';
import type { Key, KeyAndToken } from '../types';
import { Deadline, type Cap } from './meter';
import { overlapEnd } from './overlap';
import { QuotaFacts } from './quota';
import { isChangeable, isFree, type Session } from './session';
import { exact, fill, nameOf, relative, text } from './text';
import { UsageChart } from './usage';

export type Doing =
  | { what: 'create' }
  | { what: 'cap'; of: Cap }
  | { what: 'renew' | 'retire' | 'origins' | 'revoke'; item: Key }
  | { what: 'reveal'; made: KeyAndToken; grace?: string };

interface Properties {
  session: Session;
  // null: not there yet.
  keys: Key[] | null;
  busy: boolean;
  start: (next: Doing) => void;
}

export function KeyTable({ session, keys, busy, start }: Properties): ReactElement {
  const [open, setOpen] = useState('');
  const isOpen = (key: Key): boolean => key.id === open;
  // Where keys can be bound to a part of the account, each says to which.
  const isBound = session.resources?.some((one) => one !== null);
  const columns: (Column<Key> | undefined)[] = [
    [
      text.labels.name,
      'wide',
      (key) => (
        <>
          <Name
            of={key}
            isOpen={isOpen(key)}
            toggle={() => setOpen(isOpen(key) ? '' : key.id)}
            session={session}
          />
          <Overlap of={key} {...{ session, start }} />
        </>
      ),
    ],
    isBound ? [text.list.reach, '', (key) => reachOf(key, session)] : undefined,
    [
      text.labels.scopes,
      '',
      (key) => <Scopes {...scopesOf(key, session)} />,
    ],
    [text.list.lastUsed, 'fit named', (key) => <When at={lastUseOf(key)} />],
    [null, 'fit acts', (key) => <Actions of={key} {...{ session, start }} />],
  ];
  return (
    <TableLayout
      caption={text.list.caption}
      columns={columns}
      items={keys}
      keyOf={(key) => key.id}
      busy={busy}
      classOf={(key) => (isOpen(key) ? 'open' : undefined)}
      below={(key) => isOpen(key) && <Details of={key} session={session} />}
    />
  );
}

interface NameProperties {
  of: Key;
  isOpen: boolean;
  toggle: () => void;
  session: Session;
}

function Name({ of, isOpen, toggle, session }: NameProperties): ReactElement {
  return (
    <>
      <button type="button" className="opens" aria-expanded={isOpen} onClick={toggle}>
        <Icon name={isOpen ? 'down' : 'right'} />
        <span>{nameOf(of)}</span>
      </button>
      <div className="under muted">
        <Hint hint={hintOf(of)} />
        {session.environments.length > 1 && <span className="tag">{of.environment}</span>}
        {isFree(of, session) && <span className="tag">{text.quota.free}</span>}
        <Status {...{ of, session }} />
      </div>
    </>
  );
}

interface ActionProperties {
  of: Key;
  session: Session;
  start: (next: Doing) => void;
}

function Actions({ of, session, start }: ActionProperties): ReactElement {
  const { rights } = session;
  const hasEnded = of.status === 'revoked' || of.status === 'expired';
  const button = (what: 'origins' | 'renew' | 'revoke', label: string): ReactElement => (
    <button
      type="button"
      className={what === 'revoke' ? 'quiet danger' : 'quiet'}
      aria-label={`${label} ${nameOf(of)}`}
      onClick={() => start({ what, item: of })}
    >
      {label}
    </button>
  );
  const mayChange = !hasEnded && isChangeable(of, session);
  const isWidget = of.allowedOrigins && mayChange;
  return (
    <>
      {rights.includes('origins') && isWidget && button('origins', text.origins.edit)}
      {rights.includes('rotate') && mayChange && button('renew', text.labels.rotate)}
      {rights.includes('revoke') && of.status !== 'revoked' && button('revoke', text.labels.revoke)}
    </>
  );
}

function Overlap({ of, session, start }: ActionProperties): ReactElement | null {
  const until = overlapEnd(of);
  if (!until) return null;
  return (
    <p className="under muted small">
      <span>{fill(text.overlap.until, { time: <Deadline at={until} /> })}</span>
      {session.rights.includes('rotate') && isChangeable(of, session) && (
        <button type="button" className="link" onClick={() => start({ what: 'retire', item: of })}>
          {text.overlap.stop}
        </button>
      )}
    </p>
  );
}

function reachOf({ resource }: Key, { resources }: Session): string {
  if (!resource) return text.labels.everything;
  const known = resources?.find((one) => one?.kind === resource.kind && one.id === resource.id);
  return known?.label ?? resource.id;
}

const soon = 7 * 24 * 3600e3;

function isInOverage({ meters, customer }: Session): boolean {
  const quotas = [meters?.[0]?.quota, ...Object.values(customer?.namedLimits ?? {})];
  return quotas.some((one) => one?.overageUsed);
}

// Why an active key is refused, or soon will be.
function warningOf({ health }: Key, session: Session): [words: string, isRefused: boolean] | null {
  const state = health?.state ?? '';
  if (state.endsWith('quota_used_up')) return [text.status.spent, true];
  if (state === 'account_quota_near' && isInOverage(session)) return [text.status.overage, false];
  if (state.endsWith('quota_near')) return [text.status.near, false];
  if (state === 'old_secret_in_use') return [text.status.oldInUse, false];
  if (state !== 'refused') return null;
  const why = text.details.outcomes[health?.refusal?.code ?? ''];
  return [why ? `${text.status.refused}: ${why}` : text.status.refused, true];
}

// A healthy key needs no word.
function Status({ of, session }: { of: Key; session: Session }): ReactElement | null {
  if (of.status === 'active' && of.accountSuspendedAt) {
    return <span className="status suspended">{text.status.suspended}</span>;
  }
  if (of.status === 'active' && of.accountExpiredAt) {
    return <span className="status expired">{text.status.expired}</span>;
  }
  if (of.status !== 'active') {
    return <span className={`status ${of.status}`}>{text.status[of.status]}</span>;
  }
  const [warning, isRefused] = warningOf(of, session) ?? [];
  return (
    <>
      {warning && <span className={`status ${isRefused ? 'revoked' : 'expiring'}`}>{warning}</span>}
      <Expiry of={of} />
    </>
  );
}

function Expiry({ of }: { of: Key }): ReactElement | null {
  if (!of.expiresAt || Date.parse(of.expiresAt) - Date.now() > soon) return null;
  return (
    <span className="status expiring" title={exact(of.expiresAt)}>
      {text.status.ends(relative(of.expiresAt))}
    </span>
  );
}

const resourceLimit = ({ resource }: Key, { resources }: Session): string[] | undefined =>
  resources?.find((one) => one && one.kind === resource?.kind)?.scopes;

function scopesOf(key: Key, session: Session) {
  const emptyIsAll = session.fullAccess || !!session.emptyScopes;
  return limitedScopes(key.scopes, emptyIsAll, key.limitedTo ?? resourceLimit(key, session));
}

function Scopes({ of, emptyIsAll }: { of: string[]; emptyIsAll: boolean }): ReactElement {
  const [first, ...others] = of;
  if (of.includes('*') || (!first && emptyIsAll)) return <strong>{text.list.fullAccess}</strong>;
  if (!first) return <>{text.list.noScopes}</>;
  return (
    <span title={of.join('\n')}>
      <code>{first}</code> {others.length > 0 && <span className="muted">+{others.length}</span>}
    </span>
  );
}

function Details({ of, session }: { of: Key; session: Session }): ReactElement {
  const held = scopesOf(of, session).of;
  const withheld = withheldFrom(of, resourceLimit(of, session));
  const about = (scope: string): string =>
    session.scopes.find((one) => one.name === scope)?.description ?? '';
  return (
    <div className="stack details">
      <Facts
        className="across"
        of={[
          [text.details.created, <When at={of.beforeImport?.createdAt ?? of.createdAt} />],
          of.rotatedAt !== null && [text.details.renewed, <When at={of.rotatedAt} />],
          [text.details.expires, <When at={of.expiresAt} />],
          of.allowedOrigins && [text.quota.origins, of.allowedOrigins.join(', ')],
          !!withheld && [text.quota.withheld, withheld],
        ]}
      />
      {isFree(of, session) ? (
        <p>{text.quota.freeHelp}</p>
      ) : (
        of.quota && <QuotaFacts of={of.quota} />
      )}
      {held.length > 0 && (
        <ul className="held" aria-label={text.labels.scopes}>
          {held.map((scope) => (
            <li key={scope}>
              <code>{scope}</code> <span className="muted">{about(scope)}</span>
            </li>
          ))}
        </ul>
      )}
      <UsageChart id={of.id} />
    </div>
  );
}
