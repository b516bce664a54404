// The rows of a report as a table. A row opens to show all its fields.

import { useState, type ReactElement, type ReactNode } from 'react';
import { AccessNotes } from '../audit/access_notes';
import { readFilter } from '../audit/read_filter';
import { changeOf } from '../parts/change';
import { Facts } from '../parts/facts';
import { More } from '../parts/more';
import { OldSystem } from '../parts/old_system';
import { EmptyScopes, Scope } from '../parts/scopes';
import { KeyLink } from '../parts/subject';
import { Table, type Column } from '../parts/table';
import { Trouble } from '../parts/trouble';
import { Warning } from '../parts/warning';
import { StatedReason, Who } from '../parts/who';
import { effectiveScopes, type Grants } from '../reviews/effective';
import { address } from '../routes';
import { useSorted } from '../sorting';
import { text } from '../text';
import { capital, clock, common, date, exact, number } from '../text/formats';
import type { Key, LedgerEvent } from '../types';
import type { FieldName, Kind } from './kinds';
import { useReport, type Asked, type Head, type Row } from './source';
import { UnknownPeriods, unknownWords } from './unknown';

const step = 50;
const isTime = (field: string): boolean =>
  /At$|^(time|from|to|until|since|latestExpiry)$/.test(field);
const isNumber = (field: string): boolean => /Days$|After$|^count$|^total/.test(field);
const verdictLooks: Record<string, string> = {
  good: 'active',
  true: 'active',
  keep: 'active',
  bad: 'revoked',
  false: 'revoked',
  revoke: 'revoked',
};

function plain(value: unknown): string {
  if (Array.isArray(value)) return value.map(plain).join(', ');
  return value && typeof value === 'object' ? JSON.stringify(value) : String(value ?? '');
}

function toldByOldSystem(row: Row, field: FieldName): unknown {
  if (field === 'createdAt') return row.oldSystemCreatedAt ?? undefined;
  if (field === 'lastUsedAt' && !row.lastUsedAt) return row.oldSystemLastUsedAt ?? undefined;
  return field.endsWith('Days') && row.accordingTo ? row[field] : undefined;
}

export function cellOf(row: Row, field: FieldName, asOf?: Head['asOf']): ReactNode {
  const value = row[field];
  const words = plain(value);
  const least = row[field.replace(/After$/, 'AtLeast')];
  if (row.unknown && (field === 'lastUsedAt' || (field.endsWith('After') && value === null))) {
    return (
      <>
        {text.reportUnknown} {least ? `(≥ ${words ? date(words) : plain(least)})` : ''}
        <span className="muted small second">{plain(row.unknown)}</span>
      </>
    );
  }
  const told = toldByOldSystem(row, field);
  if (told !== undefined) {
    return (
      <>
        {cellOf({ [field]: told === 'never' ? null : told }, field)}
        <OldSystem />
      </>
    );
  }
  if (row.unknown && field === 'refusedAfter') return `≥ ${words}`;
  if (field === 'to' && asOf && Date.parse(words) > Date.parse(asOf.time)) {
    return text.reportOngoing;
  }
  if (isTime(field)) {
    if (row.cause && !words) return capital(unknownWords(field === 'from' ? 'the start' : 'now'));
    if (Number.isNaN(Date.parse(words))) return words || capital(common().never);
    return (
      <time dateTime={words} title={exact(words)}>
        {date(words)} <span className="muted small second">{clock(words)}</span>
      </time>
    );
  }
  switch (field) {
    case 'name': {
      const id = plain(row.keyId ?? row.id);
      // Some admin keys are sessions, whose names were typed: KeyLink finds out which.
      const name = row.workspace === 'system' && row.owner ? null : words;
      if (row.oldTokens) return <KeyLink id={id} name={`${words} (${plain(row.oldTokens)})`} />;
      return id.startsWith('key_') ? <KeyLink id={id} name={name} /> : words;
    }
    case 'owner':
      if (row.workspace === 'system' && /^key_\w{26}$/.test(words)) return <KeyLink id={words} />;
      return words;
    case 'customer':
      return <KeyLink id={words} />;
    case 'cause':
    case 'missing':
      return unknownWords(words);
    case 'actor':
      return <Who {...(row as unknown as LedgerEvent)} />;
    case 'reason':
      return row.actor ? <StatedReason of={row as unknown as LedgerEvent} /> : words;
    case 'decidedBy':
      return plain((value as Row | null)?.name ?? (value as Row | null)?.id);
    case 'type':
      return changeOf(row as unknown as LedgerEvent);
    case 'status':
      return <span className={`status ${words}`}>{text.statuses[value as Key['status']]}</span>;
    case 'scope':
      return (
        <>
          <Scope name={words} />
          <AccessNotes {...row} />
        </>
      );
    case 'scopes':
      if (row.effective) return effectiveScopes(row.effective as Grants);
      if (row.heldScopes) {
        return (
          <>
            {plain(row.usableScopes) && <Scope name={plain(row.usableScopes)} />}
            <AccessNotes heldScope={plain(row.heldScopes)} />
          </>
        );
      }
      return words ? <Scope name={words} /> : <EmptyScopes {...row} seq={asOf?.seq} />;
    case 'route':
      return <code>{words}</code>;
    case 'filter':
      return readFilter(words);
    case 'result':
    case 'proved':
    case 'decision': {
      const verdicts: Record<string, string> = text.reportVerdicts;
      const look = verdictLooks[words] ?? 'expired';
      return words && <span className={`status ${look}`}>{verdicts[words] ?? words}</span>;
    }
    default:
      return typeof value === 'number' ? number(value) : words;
  }
}

function columnOf(field: FieldName, index: number, asOf?: Head['asOf']): Column<Row> {
  const isShort = isTime(field) || /^(workspace|status|result|proved|decision)$/.test(field);
  const look = isNumber(field) ? 'number' : isShort ? 'fit' : 'wide';
  const order = isTime(field) || isNumber(field) ? `-${field}` : field;
  const classes = `${look} ${index === 0 ? 'c2' : 'named'}`;
  return [text.reportFields[field], classes, (row) => cellOf(row, field, asOf), order];
}

function AllFields({ row }: { row: Row }): ReactElement {
  const facts = Object.keys(row).map((name): [string, string] => [name, plain(row[name])]);
  const id = plain(row.keyId ?? row.id);
  return (
    <div className="stack close">
      <Facts className="across" of={facts.filter(([, words]) => words)} />
      {id.startsWith('key_') && (
        <a className="button add" href={address('reports', 'key', { id })}>
          {text.reportKinds.key[0]}
        </a>
      )}
    </div>
  );
}

function gapsOf(kind: Kind, { remark, proof, title, keysWithUnknownPast }: Head = {}): string[] {
  const gaps: string[] = [];
  if (keysWithUnknownPast) gaps.push(text.reportUnknownPast(keysWithUnknownPast));
  if (remark && kind.name === 'access-log') gaps.push(text.reportLacksReads);
  if (kind.name === 'revocations' && title?.includes('may repeat a lost one')) {
    gaps.push(text.reportMayRepeat);
  }
  if (proof?.withUses === false) gaps.push(text.reportLacksChecks);
  if (proof?.removed?.checks) {
    gaps.push(text.historyRemoved(proof.removed.checks, number(proof.removed.until)));
  }
  return gaps;
}

export function Rows({ kind, asked }: { kind: Kind; asked: Asked }): ReactElement {
  const [{ head, rows, state, problem }, again] = useReport(kind.name, asked);
  const [count, setCount] = useState(step);
  const [opened, setOpened] = useState<Row | null>(null);
  const orders: Record<string, (row: Row) => string | number> = {};
  for (const field of kind.fields) {
    orders[field] = (row) =>
      isNumber(field) ? Number(row[field]) : plain(toldByOldSystem(row, field) ?? row[field]);
  }
  const [sorted, sorting] = useSorted(rows, orders);
  // Sorting a part of a report would suggest that its top rows are those of the whole.
  const isWhole = state === 'whole';
  const shown = (isWhole ? sorted : rows).slice(0, count);
  const columns = kind.fields
    .filter((field) => field !== 'workspace' || !asked.workspace)
    .map((field, index) => columnOf(field, index, head?.asOf));
  const opener = (row: Row): ReactNode => (
    <button
      type="button"
      className="link"
      aria-expanded={row === opened}
      onClick={() => setOpened(row === opened ? null : row)}
    >
      {text.reportDetails}
    </button>
  );
  return (
    <section className="answer">
      <Trouble problem={problem ?? null} again={again} />
      {!problem && <h2 aria-live="polite">{text.reportStates[state](rows.length)}</h2>}
      {head?.asOf && (
        <p className="muted">{text.reportAsOf(number(head.asOf.seq), exact(head.asOf.time))}</p>
      )}
      <UnknownPeriods title={head?.title} />
      {gapsOf(kind, head).map((gap) => (
        <Warning key={gap}>{gap}</Warning>
      ))}
      {!problem && (rows.length > 0 || !isWhole) && (
        <Table
          caption={text.reportKinds[kind.name][0]}
          busy={state === 'reading'}
          items={rows.length > 0 ? shown : null}
          keyOf={(_, index) => index}
          mark={(row) => [row === opened, kind, head]}
          sorting={isWhole ? sorting : undefined}
          columns={[...columns, [null, 'fit c3', opener]]}
          below={(row) => row === opened && <AllFields row={row} />}
        />
      )}
      <More of={{ isWhole: count >= rows.length, more: () => setCount(count + step) }} />
    </section>
  );
}
