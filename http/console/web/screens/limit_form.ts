// The limits of a key, customer or plan as people edit them, and the members of the request.

import type { Plan } from '../schema';
import { numberOrText, readNumber } from '../text/formats';
import type { Key } from '../types';

export interface LimitForm {
  plan: string;
  billingAnchor: string;
  rate: string;
  rateWindow: string;
  keyRate: string;
  keyRateWindow: string;
  quota: string;
  // Empty: the quota never resets. It can also be `inheritedWindow`.
  window: string;
  zone: string;
  // Empty: the period starts where the calendar's does.
  anchor: string;
  // Units, or a percentage of the quota. Empty: the quota is exact.
  overdraft: string;
  account: string;
  origins: string;
  // A customer's quota takes the fields that it omits from the plan.
  isOverride?: boolean;
}

// A customer's own quota follows the periods of whichever plan they have.
export const inheritedWindow = '*';

export function words(entered: string): string[] {
  return entered.split(/[\s,]+/).filter(Boolean);
}

export function takesAnchor(window: string | null | undefined): boolean {
  return window === 'week' || window === 'month' || window === 'year';
}

export function isCalendar(window: string): boolean {
  return /^[a-z]/.test(window);
}

type Limited = Partial<Omit<Key, 'quota' | 'scopes' | 'namedLimits'>> &
  Partial<Pick<Plan, 'quota' | 'keyRateLimit'>>;

export function limitsOf(of: Limited): LimitForm {
  const { rateLimit, quota, account, allowedOrigins } = of;
  // An exception to a plan starts with the plan's periods.
  const period = quota ?? of.limits?.quota;
  return {
    plan: of.plan ?? '',
    billingAnchor: of.billingAnchor ?? '',
    rate: String(rateLimit?.limit ?? ''),
    rateWindow: (of.limits ?? of).rateLimit?.window ?? '1m',
    keyRate: String(of.keyRateLimit?.limit ?? ''),
    keyRateWindow: of.keyRateLimit?.window ?? '1m',
    quota: String(quota?.limit ?? ''),
    window: period ? period.window ?? '' : 'month',
    zone: period?.timeZone ?? 'UTC',
    anchor: String(period?.anchor ?? ''),
    overdraft: String(period?.overdraft ?? ''),
    account: account ?? '',
    origins: allowedOrigins?.join(', ') ?? '',
  };
}

export function customerLimitsOf(of: Partial<Key>): LimitForm {
  const { limit, window, anchor, overdraft } = of.quotaOverride ?? {};
  return {
    ...limitsOf(of),
    isOverride: true,
    quota: String(limit ?? ''),
    window: window === undefined ? inheritedWindow : window ?? '',
    anchor: String(anchor ?? ''),
    overdraft: String(overdraft ?? ''),
  };
}

const overdraftMax = 1e9;

// Undefined if the field is empty or unreadable.
export function overdraftUnits({ overdraft, quota }: LimitForm): number | undefined {
  const entered = readNumber(overdraft.replace(/%\s*$/, ''));
  if (entered === undefined || !overdraft.includes('%')) return entered;
  return Math.min(Math.ceil(((readNumber(quota) ?? 0) * entered) / 100), overdraftMax);
}

// An overdraft replaces a lease. Older nodes refuse the member, so it is sent only if needed.
function overdraftOf(form: LimitForm, old: LimitForm): object {
  const units = overdraftUnits(form) ?? form.overdraft;
  if (units) return { overdraft: units, lease: null };
  if (units === 0 && form.isOverride) return { overdraft: 0 };
  return old.overdraft ? { overdraft: null } : {};
}

function membersOf(form: LimitForm, old = form): Record<string, unknown> {
  const timeZone = isCalendar(form.window) ? form.zone.trim() || 'UTC' : undefined;
  const anchor = takesAnchor(form.window) ? form.anchor.trim() || null : undefined;
  const isInherited = form.window === inheritedWindow;
  const period = isInherited ? {} : { window: form.window || null, timeZone, anchor };
  const limitOf = (entered: string, rest: object): object | null =>
    entered ? { limit: numberOrText(entered), ...rest } : null;
  return {
    plan: form.plan || null,
    billingAnchor: form.billingAnchor || null,
    rateLimit: limitOf(form.rate, { window: form.rateWindow }),
    keyRateLimit: limitOf(form.keyRate, { window: form.keyRateWindow }),
    quota: limitOf(form.quota, { ...period, ...overdraftOf(form, old) }),
    account: form.account || null,
    allowedOrigins: words(form.origins),
  };
}

// The members that differ from `old`. For a new key, that is those that are set.
export function changedLimits(form: LimitForm, old = limitsOf({})): Record<string, unknown> {
  const before = membersOf(old);
  return Object.fromEntries(
    Object.entries(membersOf(form, old)).filter(
      ([name, value]) => JSON.stringify(value) !== JSON.stringify(before[name]),
    ),
  );
}
