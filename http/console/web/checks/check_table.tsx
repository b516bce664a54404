// Recorded checks, charges and refunds. A row opens to show everything else that was recorded.

import { useState, type ReactElement } from 'react';
import { shortId } from '../names';
import { Facts } from '../parts/facts';
import { Icon } from '../parts/icons';
import { Table } from '../parts/table';
import { Hint } from '../parts/words';
import { address } from '../routes';
import type { RecordedCheck } from '../schema';
import { text } from '../text';
import { capital, exact, instant, number } from '../text/formats';
import type { Key } from '../types';

interface Properties {
  // The key or customer whose page this is.
  of: Key;
  items: RecordedCheck[];
  busy: boolean;
}

export function CheckTable({ of, items, busy }: Properties): ReactElement {
  const [open, setOpen] = useState<RecordedCheck | null>(null);
  const opener = (check: RecordedCheck): ReactElement => (
    <button
      type="button"
      className="opens"
      aria-expanded={open === check}
      onClick={() => setOpen(open === check ? null : check)}
    >
      <Icon name={open === check ? 'down' : 'right'} />
      <time dateTime={check.time} title={exact(check.time)}>
        {instant(check.time)}
      </time>
    </button>
  );
  const keyOf = ({ keyId, keyName }: RecordedCheck): ReactElement | null =>
    keyId === of.id ? null : <a href={address('keys', keyId)}>{keyName ?? shortId(keyId)}</a>;
  return (
    <Table
      caption={text.recentTitle}
      {...{ items, busy }}
      keyOf={(_, at) => at}
      classOf={(check) => (open === check ? 'open' : undefined)}
      below={(check) => open === check && <Details {...{ check, of }} />}
      mark={(check) => [open === check]}
      columns={[
        [text.keyTime, 'fit', opener],
        of.origin === 'account' ? [text.keysKey, 'named wide', keyOf] : undefined,
        [text.recentResult, '', (check) => <Result {...check} />],
        [text.recentScope, 'named wide', ({ scope }) => scope && scopeOf(scope)],
        [text.recentCost, 'named number', (check) => <Cost {...check} />],
      ]}
    />
  );
}

// The server records `other` for a key that was checked in too many different ways at once.
const scopeOf = (scope: string): ReactElement | string =>
  scope === 'other' ? text.recentVarious : <code>{scope.replaceAll(',', ', ')}</code>;

function Result({ kind, outcome, count, exceeded }: RecordedCheck): ReactElement {
  if (!outcome) return <>{kind === 'refund' ? text.changeRefunded : text.changeCharged}</>;
  const isAllowed = outcome === 'valid';
  const why = capital(text.keyOutcomes[outcome] ?? outcome);
  return (
    <>
      <span className={isAllowed ? 'status active' : 'status revoked'}>
        {isAllowed ? text.recentAllowed : text.recentDenied}
        {count > 1 && ` × ${number(count)}`}
      </span>
      {!isAllowed && <div className="muted small">{exceeded ? `${why}: ${exceeded}` : why}</div>}
    </>
  );
}

function Cost({ cost, refunded, meters }: RecordedCheck): ReactElement {
  return (
    <>
      {number(cost - refunded)}
      {Object.entries(meters).map(([meter, units]) => (
        <div key={meter} className="muted small">{`${meter}: ${number(units)}`}</div>
      ))}
    </>
  );
}

function Details({ check, of }: { check: RecordedCheck; of: Key }): ReactElement {
  const { kind, firstAt, time, secretVersion, derived, resource, node, seq } = check;
  const own = check.keyId === of.id ? of.secrets : [];
  const hint = own.find(({ version }) => version === secretVersion)?.hint;
  const token = hint ? <Hint hint={hint} /> : `#${secretVersion}`;
  return (
    <Facts
      className="across"
      of={[
        kind === 'check' && [derived ? text.recentDerived : text.whySecret, token],
        !!resource && [text.keyResource, resource],
        !!check.address && [text.whyAddress, check.address],
        firstAt !== time && [text.recentFirst, instant(firstAt)],
        !!node && [text.clusterNode, node],
        [text.eventsEvent, number(seq)],
        [text.recentRecorded, instant(check.recordedAt)],
      ]}
    />
  );
}
