// What an event did, in words. Names and reasons are what people have entered: they stay text.

import { Fragment, type ReactElement, type ReactNode } from 'react';
import { signInOf, type SignIn } from '../sign_ins';
import { text } from '../text';
import { clock, date, fill, list, number } from '../text/formats';
import type { Key, LedgerEvent, NoticeType } from '../types';
import { EmptyScopes } from './scopes';

type Fields = Record<string, unknown>;

export function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function strings(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((one) => typeof one === 'string') : [];
}

function Codes({ of }: { of: string[] }): ReactElement {
  const all = text.keysFullAccess.toLowerCase();
  return (
    <>
      {of.map((name, index) => (
        <Fragment key={name}>
          {index > 0 && ', '}
          {name === '*' ? <strong>{all}</strong> : <code>{name}</code>}
        </Fragment>
      ))}
    </>
  );
}

// A time near the one of the event needs no date.
function until(time: unknown, from: string): string {
  const end = String(time);
  const isNear = Date.parse(end) - Date.parse(from) < 12 * 3600e3;
  return isNear ? clock(end) : `${date(end)}, ${clock(end)}`;
}

function scopes(before: string[], after: string[], empty: ReactNode): ReactNode {
  // Removing the last scope can grant everything, and adding the first can take that away.
  if (!before.length || !after.length) {
    const [from, to] = [before, after].map((held) => (held.length ? <Codes of={held} /> : empty));
    return fill(`${text.eventTypes.KeyScoped}: {from} → {to}`, { from, to });
  }
  const added = after.filter((name) => !before.includes(name));
  const removed = before.filter((name) => !after.includes(name));
  const parts = { added: <Codes of={added} />, removed: <Codes of={removed} /> };
  if (added.length && removed.length) return fill(text.changeScopesReplaced, parts);
  if (added.length) return fill(text.changeScopesAdded, parts);
  return removed.length ? fill(text.changeScopesRemoved, parts) : text.eventTypes.KeyScoped;
}

function settings(before: Fields, after: Fields, plain: string): ReactNode {
  // Newer settings are left out where they are unset.
  const names = Object.keys({ ...before, ...after });
  if (names.length === 1 && names[0] === 'name' && before.name && after.name) {
    const [old, now] = [before.name, after.name].map((name) => <strong>{String(name)}</strong>);
    return fill(text.changeRenamed, { before: old, after: now });
  }
  const move = (name: string): string => {
    if (name !== 'plan' && name !== 'nextPlan') return '';
    return ` (${[before, after].map((of) => String(of[name] ?? text.planNone)).join(' → ')})`;
  };
  const known = names
    .filter((name) => !['customerSince', 'closedAt', 'nextPlanAt'].includes(name))
    .map((name) => (text.setting[name] ?? name) + move(name));
  const said = [
    after.customerSince && text.changeAdopted,
    after.closedAt ? text.customerClosed : before.closedAt && text.changeReopened,
    known.length && text.changeSettings(list([...new Set(known)])),
  ];
  return said.filter(Boolean).join(' · ') || plain;
}

// Making an environment free stops its billing, which an auditor should see at a glance.
function workspaceChanged(before: Fields, after: Fields): string {
  const [old, now] = [before, after].map(({ environments }) => {
    const all = Array.isArray(environments) ? environments.filter(isRecord) : [];
    return all.flatMap(({ name, free }) => (free ? String(name) : [])).join(', ') || '–';
  });
  const move = old === now ? '' : ` · ${text.workspacesFree}: ${old} → ${now}`;
  return text.eventTypes.WorkspaceChanged + move;
}

// Of an event that creates a key.
export function signInIn({ workspace, data }: LedgerEvent): SignIn | null {
  return signInOf({ workspace, resource: data.resource as Key['resource'] });
}

// A charge has rows without checks: the key's, and the same cost again for its account.
function uses(rows: Fields[]): string {
  const checks = rows.reduce((sum, row) => sum + Number(row.count), 0);
  if (rows[0]?.refunded) return `${text.changeRefunded}: ${number(Number(rows[0].refunded))}`;
  // A customer's own history has only what the rows of their keys add to the bill.
  const billed = rows.map((row) => row.billed).filter(isRecord);
  const sumOf = (name: string): number => billed.reduce((sum, one) => sum + Number(one[name]), 0);
  // These rows only change how earlier units were paid, or continue a refund that is shown in full.
  if (billed.length > 0 && rows.every((row) => row.usedAt)) {
    const isPayment = sumOf('overage') < 0 && !sumOf('refunded') && !sumOf('refundedLate');
    return isPayment ? `${text.changeDebtPaid}: ${number(-sumOf('overage'))}` : text.changeAdjusted;
  }
  if (!checks && billed.length > 0) {
    const units = `${text.changeCharged}: ${number(sumOf('units'))}`;
    return sumOf('allowed') ? `${text.changeAllowed(sumOf('allowed'))} · ${units}` : units;
  }
  const charged = rows.filter((row, at) => at === 0 || row.overdrawn);
  const cost = charged.reduce((sum, row) => sum + Number(row.cost), 0);
  if (!checks) return `${text.changeCharged}: ${number(cost)}`;
  const counts = new Map([['valid', 0]]);
  for (const { outcome, count } of rows) {
    counts.set(String(outcome), (counts.get(String(outcome)) ?? 0) + Number(count));
  }
  if (counts.size === 1) return text.changeChecked(checks);
  const parts = [...counts].flatMap(([outcome, count]) => {
    if (outcome === 'valid') return count ? text.changeAllowed(count) : [];
    return `${text.keyRefused(count)} (${text.keyOutcomes[outcome] ?? outcome})`;
  });
  return parts.join(', ');
}

// Customers' rows repeat the units of their keys' rows, so only one kind counts.
function metersIn(rows: Fields[]): string[] {
  const ofKeys = rows.filter((row) => !row.billed);
  const sums = new Map<string, number>();
  for (const row of ofKeys.length ? ofKeys : rows) {
    for (const { meter, units } of (row.meters ?? []) as { meter: string; units: number }[]) {
      if (units) sums.set(meter, (sums.get(meter) ?? 0) + units);
    }
  }
  const limits = rows.flatMap(({ exceeded }) => (exceeded ? `${text.namedSize}: ${exceeded}` : []));
  return [...[...sums].map(([meter, units]) => `${meter}: ${number(units)}`), ...new Set(limits)];
}

function usesAndMeters(rows: Fields[]): string {
  const meters = metersIn(rows);
  const hasCost = (row: Fields): boolean =>
    !!(row.count || row.cost || row.refunded) || Object.values(row.billed ?? {}).some(Number);
  const isOfMeters = rows.some((row) => row.meters || row.balances) && !rows.some(hasCost);
  return (isOfMeters ? meters : [uses(rows), ...meters]).join(' · ') || text.meterSettled;
}

const named = (name: unknown): string => (name ? ` (${String(name)})` : '');

function webhookSet({ data, seq }: LedgerEvent): string {
  if (data.removed) return text.webhookRemoved;
  const saved = data.url ? `${text.webhookSaved}: ${String(data.url)}` : text.webhookSaved;
  // A new webhook starts behind its own event.
  if (typeof data.after !== 'number' || data.after === seq) return saved;
  return `${saved} · ${text.webhookAgainFrom} ${number(data.after + 1)}`;
}

function noticeRaised({ notice, percent, expiresAt }: Fields): string {
  const name = `${text.webhookNotice}: ${text.noticeTypes[notice as NoticeType] ?? notice}`;
  if (expiresAt) return `${name} (${date(String(expiresAt))})`;
  return percent ? `${name} (${String(percent)}%)` : name;
}

function deliveries({ cursor, aside, givenUp }: Fields): string {
  const counted = (name: string, seqs: unknown): string =>
    Array.isArray(seqs) && seqs.length ? ` · ${name}: ${number(seqs.length)}` : '';
  const failed = counted(text.webhookAside, aside) + counted(text.webhookGivenUp, givenUp);
  return `${text.webhookCursor} ${number(Number(cursor))}${failed}`;
}

function reviewed(items: Fields[]): string {
  const counts = (['keep', 'revoke'] as const).flatMap((decision) => {
    const { length } = items.filter((item) => item.decision === decision);
    return length ? `${text.reviewViews[decision]}: ${number(length)}` : [];
  });
  return [text.eventTypes.ReviewDecided, ...counts].join(' · ');
}

// `hintBefore` is that of the key's secret before the event, where it is known.
export function changeOf(event: LedgerEvent, hintBefore?: unknown): ReactNode {
  const { data, type, time } = event;
  const before = isRecord(data.before) ? data.before : {};
  const after = isRecord(data.after) ? data.after : {};
  const empty = <EmptyScopes workspace={event.workspace} seq={event.seq} />;
  switch (type) {
    case 'KeyCreated': {
      if (data.origin === 'account') return text.eventTypes.KeyCreated;
      const signIn = signInIn(event);
      if (signIn) return signIn.isLink ? text.changeLinkCreated : text.changeSignedIn;
      const held = strings(data.scopes);
      if (!held.length) return fill(text.changeCreatedWithout, { empty });
      return fill(text.changeCreatedWith, { scopes: <Codes of={held} /> });
    }
    case 'KeyScoped':
      return scopes(strings(before.scopes), strings(after.scopes), empty);
    case 'KeyChanged':
      return settings(before, after, text.eventTypes.KeyChanged);
    case 'KeyRotated': {
      // Ending the old secrets is recorded as a rotation to the secret that the key has already.
      if (data.hint && data.hint === hintBefore) return text.changeRetired;
      const ends = data.olderValidUntil;
      if (!ends || Date.parse(String(ends)) <= Date.parse(time)) return text.changeRotatedNow;
      return text.changeRotatedUntil(until(ends, time));
    }
    case 'KeyRevoked':
    case 'KeySuspended':
      return <strong className="error">{text.eventTypes[type]}</strong>;
    case 'KeyCredited': {
      const what = Number(data.units) < 0 ? text.changeWithdrawn : text.changeCredited;
      return `${what}: ${number(Math.abs(Number(data.units)))}${named(data.meter)}`;
    }
    case 'KeysUsed':
      return usesAndMeters(Array.isArray(data.rows) ? data.rows.filter(isRecord) : []);
    case 'EdgeGroupSet':
    case 'EdgeStarted':
    case 'EdgeStopped':
      return `${text.eventTypes[type]}: ${String(data.name ?? data.edge)}`;
    case 'RequestAnswered': {
      const parts = [data.method, data.route, data.status, data.cause, event.actor.address];
      return `${parts.filter(Boolean).join(' ')} (${number(Number(data.count))})`;
    }
    case 'WorkspaceChanged':
      return workspaceChanged(before, after);
    case 'PlanSet':
      return `${text.eventTypes[type]}: ${String(data.plan)}`;
    case 'WebhookSet':
      return webhookSet(event);
    case 'NoticeRaised':
      return noticeRaised(data) + named(data.limitName) + named(data.overage && text.namedOverage);
    case 'DeliveriesStated':
      if (data.gone) return `${text.webhookStates.gone} (410)`;
      return deliveries(data);
    case 'ReviewOpened':
      return `${text.eventTypes[type]}: ${data.name} (${text.countKeys(Number(data.count))})`;
    case 'ReviewDecided':
      return reviewed(Array.isArray(data.items) ? data.items.filter(isRecord) : []);
    case 'ReviewClosed':
      return data.status === 'signed' ? text.changeReviewSigned : text.changeReviewCanceled;
    case 'UsageGap':
      return text.eventTypes[data.cause ? 'lostHistory' : type];
    case 'TokenKeySet':
      return data.publicKey ? text.eventTypes[type] : text.changeTokensEnded;
    default:
      return text.eventTypes[type] ?? type;
  }
}
