// The limits of a key, customer or plan as people edit them, and the members of the request.

import { changedRows, namedRows, plainRow, type LimitRow } from '../plans/limit_rows';
import type { Plan } from '../schema';
import { numberOrText } from '../text/formats';
import type { Key } from '../types';

export interface LimitForm {
  plan: string;
  billingAnchor: string;
  rate: string;
  rateWindow: string;
  keyRate: string;
  keyRateWindow: string;
  rows: LimitRow[];
  account: string;
  origins: string;
}

export function words(entered: string): string[] {
  return entered.split(/[\s,]+/).filter(Boolean);
}

export function takesAnchor(window: string | null | undefined): boolean {
  return window === 'week' || window === 'month' || window === 'year';
}

type Limited = Partial<Omit<Key, 'quota' | 'scopes' | 'namedLimits'>> &
  Partial<Pick<Plan, 'quota' | 'keyRateLimit'>>;

export function limitsOf(of: Limited): LimitForm {
  const { rateLimit, quota, account, allowedOrigins } = of;
  // A key's exception to a plan starts with the plan's periods.
  const period = quota ?? of.limits?.quota ?? { window: 'month' };
  return {
    plan: of.plan ?? '',
    billingAnchor: of.billingAnchor ?? '',
    rate: String(rateLimit?.limit ?? ''),
    rateWindow: (of.limits ?? of).rateLimit?.window ?? '1m',
    keyRate: String(of.keyRateLimit?.limit ?? ''),
    keyRateWindow: of.keyRateLimit?.window ?? '1m',
    rows: [plainRow({ window: null, ...period, limit: quota?.limit })],
    account: account ?? '',
    origins: allowedOrigins?.join(', ') ?? '',
  };
}

export function customerLimitsOf(of: Partial<Key>): LimitForm {
  const rows = [plainRow(of.quotaOverride), ...namedRows(of.namedLimits)];
  return { ...limitsOf(of), rows: rows.map((row) => ({ ...row, isException: true })) };
}

function membersOf(form: LimitForm): Record<string, unknown> {
  const rateOf = (entered: string, window: string): object | null =>
    entered ? { limit: numberOrText(entered), window } : null;
  return {
    plan: form.plan || null,
    billingAnchor: form.billingAnchor || null,
    rateLimit: rateOf(form.rate, form.rateWindow),
    keyRateLimit: rateOf(form.keyRate, form.keyRateWindow),
    account: form.account || null,
    allowedOrigins: words(form.origins),
  };
}

// The members that differ from `old`. For a new key, that is those that are set.
export function changedLimits(form: LimitForm, old = limitsOf({})): Record<string, unknown> {
  const before = membersOf(old);
  const changed = Object.entries(membersOf(form)).filter(
    ([name, value]) => JSON.stringify(value) !== JSON.stringify(before[name]),
  );
  return { ...Object.fromEntries(changed), ...changedRows(form.rows, old.rows) };
}
