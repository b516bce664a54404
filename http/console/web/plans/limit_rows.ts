// Quotas and named limits as people edit them, and the members of the request that they become.
//
// The editor shows each limit as a row, although the API has two places for them: the one *plain*
// `quota`, which counts the meter `cost`, and `namedLimits`. A row is *placed* if the record or its
// plan has it already. It then stays where it is, because customers' exceptions and the names in
// responses refer to that place. A new row becomes the plain quota if it is the longest quota on
// `cost` and that place is free, since the plain quota gets the credits and sets the billing
// period. Any other new row gets a name.
//
// For example, a new plan with 100 units a day, 3,000 a month and 50 emails a month is sent as a
// `quota` of 3,000, and the named limits `cost-day` and `emails-month`.
//
// A row holds only what its record states, and a request has only what differs from the rows that
// were read. So saving a form never changes a limit that nobody has touched.

import type { NamedLimitPatch, NamedLimitPatches, Plan } from '../schema';
import { changesOf } from '../screens/metadata_patch';
import { numberOrText, readNumber } from '../text/formats';

// An empty part has its default or, for a customer, the plan's value.
export interface LimitRow {
  id: string;
  // Empty for the plain quota, and for a new row that nobody has named.
  name: string;
  isPlaced: boolean;
  // A customer's row is an exception, which can lack a `limit` and in which 0 differs from empty.
  isException?: boolean;
  // The limit of the customer's plan.
  usual?: LimitRow;
  kind: string;
  meter: string;
  limit: string;
  window: string;
  beyond: '' | 'deny' | 'some' | 'unlimited';
  // Counts only while `beyond` is `some`.
  overage: string;
  timeZone: string;
  anchor: string;
  // Units, or a percentage of the limit.
  overdraft: string;
  per: string;
  except?: string[];
}

export function rowOf(name: string, of: NamedLimitPatch): LimitRow {
  const { overage } = of;
  const beyond = overage === 'unlimited' ? overage : overage ? 'some' : overage === 0 ? 'deny' : '';
  return {
    ...{ id: name, name, isPlaced: true, beyond, except: of.except ?? undefined },
    ...{ kind: of.kind ?? '', meter: of.meter ?? '', per: of.per ?? '' },
    limit: String(of.limit ?? ''),
    window: of.window === null ? 'never' : of.window ?? '',
    overage: beyond === 'some' ? String(overage) : '',
    timeZone: of.timeZone ?? '',
    anchor: String(of.anchor ?? ''),
    overdraft: String(of.overdraft ?? ''),
  };
}

export const plainRow = (of?: NamedLimitPatch): LimitRow =>
  rowOf('', { ...of, kind: 'quota', meter: 'cost' });

export const namedRows = (limits?: NamedLimitPatches): LimitRow[] =>
  Object.entries(limits ?? {}).map(([name, one]) => rowOf(name, one ?? {}));

export const rowsOfPlan = (plan?: Pick<Plan, 'quota' | 'namedLimits'>): LimitRow[] => [
  ...(plan?.quota ? [plainRow({ window: null, ...plan.quota })] : []),
  ...namedRows(plan?.namedLimits),
];

let added = 0;

// No name begins with a digit, so the ID is unique.
export const newRow = (of: NamedLimitPatch): LimitRow => ({
  ...rowOf('', of),
  id: String(++added),
  isPlaced: false,
});

type Part = 'kind' | 'meter' | 'limit' | 'window';
export const inForce = (row: LimitRow, part: Part): string => row[part] || row.usual?.[part] || '';
export const isRate = (row: LimitRow): boolean => inForce(row, 'kind') === 'rate';

const mayBePlain = (row: LimitRow): boolean => !row.name && row.meter === 'cost' && !isRate(row);
const isPlacedPlain = (row: LimitRow): boolean => row.isPlaced && mayBePlain(row);

// The row of a customer who makes no exception to this limit.
export const asInPlan = (usual: LimitRow): LimitRow => ({
  ...(usual.name ? rowOf(usual.name, {}) : plainRow()),
  ...{ id: `plan ${usual.name}`, isException: true, usual },
});

// A customer's own rows, and one for each other limit of the plan.
export function rowsUnder(plan: Plan | undefined, own: LimitRow[]): LimitRow[] {
  const planned = rowsOfPlan(plan);
  const overrides = (row: LimitRow, { name }: LimitRow): boolean =>
    name ? row.isPlaced && row.name === name : isPlacedPlain(row);
  const rows = [
    ...own
      .map((row) => ({ ...row, usual: planned.find((one) => overrides(row, one)) }))
      .filter((row) => row.usual || !row.name || !row.isPlaced || !isEmpty(namedPartsOf(row))),
    ...planned.filter((one) => !own.some((row) => overrides(row, one))).map(asInPlan),
  ];
  // Editing a row moves it into `own`, which must not move it on the screen.
  const place = ({ usual }: LimitRow): number => (usual ? planned.indexOf(usual) : planned.length);
  return rows.sort((left, right) => place(left) - place(right));
}

const overdraftMax = 1e9;

// Undefined if the field is empty or unreadable.
export function overdraftUnits(row: LimitRow): number | undefined {
  const entered = readNumber(row.overdraft.replace(/%\s*$/, ''));
  if (entered === undefined || !row.overdraft.includes('%')) return entered;
  const limit = readNumber(inForce(row, 'limit')) ?? 0;
  return Math.min(Math.ceil((limit * entered) / 100), overdraftMax);
}

type Parts = Record<string, unknown>;

// The parts that both places have.
function partsOf(row: LimitRow): Parts {
  const zero = row.isException ? 0 : undefined;
  const overages = { deny: zero, some: numberOrText(row.overage), unlimited: 'unlimited' };
  const overdraft = overdraftUnits(row) ?? row.overdraft;
  const parts = {
    limit: numberOrText(row.limit),
    window: row.window,
    timeZone: row.timeZone.trim(),
    anchor: numberOrText(row.anchor.trim()),
    overdraft: overdraft === 0 ? zero : overdraft,
    overage: row.beyond && overages[row.beyond],
  };
  return stated(parts);
}

function namedPartsOf(row: LimitRow): Parts {
  const { kind, meter, per, except } = row;
  // Only a customer's plain quota has a window by default.
  const window = row.window || (row.isPlaced && row.name ? '' : 'month');
  return stated({ kind, meter, ...partsOf(row), window, per, except });
}

const isEmpty = (parts: Parts): boolean => Object.keys(parts).length === 0;

const stated = (parts: Parts): Parts =>
  Object.fromEntries(Object.entries(parts).filter(([, is]) => is !== '' && is !== undefined));

const seconds: Record<string, number> = { s: 1, m: 60, h: 3600, d: 86400 };
const days: Record<string, number> = { day: 1, week: 7, month: 31, year: 366, never: Infinity };

function lengthOf(row: LimitRow): number {
  const window = inForce(row, 'window') || 'month';
  return days[window] * seconds.d || parseInt(window) * seconds[window.slice(-1)];
}

// Whether the row is a limit, as opposed to an empty editor.
export const isLimit = (row: LimitRow): boolean =>
  !!inForce(row, 'limit') || (!!row.isException && row.isPlaced && !!row.name);

// The name under which each row is sent, which is empty for the plain quota.
export function namesOf(rows: LimitRow[]): string[] {
  const onCost = rows.filter(
    (row) => isLimit(row) && !isRate(row) && inForce(row, 'meter') === 'cost',
  );
  const longest = [...onCost].sort((left, right) => lengthOf(right) - lengthOf(left) || 0)[0];
  const plain = onCost.find(isPlacedPlain) ?? longest;
  const taken = new Set(rows.map(({ name }) => name));
  return rows.map((row) => {
    if (row.name || (mayBePlain(row) && (row === plain || !isLimit(row)))) return row.name;
    const stem = `${row.meter.slice(0, 28)}-${row.window || 'month'}`;
    let name = stem;
    for (let count = 2; taken.has(name); count++) name = `${stem}-${count}`;
    taken.add(name);
    return name;
  });
}

function membersOf(rows: LimitRow[]): { quota?: Parts; named: Record<string, Parts> } {
  const names = namesOf(rows);
  const members: ReturnType<typeof membersOf> = { named: {} };
  rows.forEach((row, at) => {
    if (!isLimit(row)) return;
    const parts = names[at] ? namedPartsOf(row) : partsOf(row);
    if (isEmpty(parts)) return;
    if (names[at]) members.named[names[at]] = parts;
    else members.quota = parts;
  });
  return members;
}

// The plain quota is sent whole, because a key's is read differently if it lacks a window.
function quotaPatch(before: Parts = {}, after: Parts, usualWindow = 'month'): Parts {
  const cleared = Object.fromEntries(Object.keys(before).map((part) => [part, null]));
  // A window of null never ends, so a patch can't return the window to the plan's.
  const window = after.window ?? (before.window && usualWindow);
  const patch = { ...cleared, ...after, window: window === 'never' ? null : window };
  // An overdraft replaces a lease.
  return stated({ ...patch, lease: after.overdraft ? null : undefined });
}

// The members `quota` and `namedLimits` of a merge patch, as far as they differ from `old`.
export function changedRows(rows: LimitRow[], old: LimitRow[]): Parts {
  const [before, after] = [membersOf(old), membersOf(rows)];
  const usualWindow = rows.find(isPlacedPlain)?.usual?.window;
  const quota = after.quota ? quotaPatch(before.quota, after.quota, usualWindow) : null;
  return stated({
    quota: changesOf(before.quota, after.quota) === undefined ? undefined : quota,
    namedLimits: changesOf(before.named, after.named),
  });
}
