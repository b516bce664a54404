// The limits of a key or an account as people edit them, and the members of the request.

import type { Key } from '../types';

export interface LimitForm {
  rate: string;
  rateWindow: string;
  quota: string;
  // Empty: the quota never resets.
  window: string;
  zone: string;
  account: string;
  origins: string;
}

export function words(entered: string): string[] {
  return entered.split(/[\s,]+/).filter(Boolean);
}

export function isCalendar(window: string): boolean {
  return /^[a-z]/.test(window);
}

export function limitsOf({ rateLimit, quota, account, allowedOrigins }: Partial<Key>): LimitForm {
  return {
    rate: String(rateLimit?.limit ?? ''),
    rateWindow: rateLimit?.window ?? '1m',
    quota: String(quota?.limit ?? ''),
    window: quota ? quota.window ?? '' : '30d',
    zone: quota?.timeZone ?? 'UTC',
    account: account ?? '',
    origins: allowedOrigins?.join(', ') ?? '',
  };
}

function membersOf(form: LimitForm): Record<string, unknown> {
  const timeZone = isCalendar(form.window) ? form.zone.trim() || 'UTC' : undefined;
  return {
    rateLimit: form.rate ? { limit: Number(form.rate), window: form.rateWindow } : null,
    quota: form.quota ? { limit: Number(form.quota), window: form.window || null, timeZone } : null,
    account: form.account || null,
    allowedOrigins: words(form.origins),
  };
}

// The members that differ from `old`. For a new key, that is those that are set.
export function changedLimits(form: LimitForm, old = limitsOf({})): Record<string, unknown> {
  const before = membersOf(old);
  return Object.fromEntries(
    Object.entries(membersOf(form)).filter(
      ([name, value]) => JSON.stringify(value) !== JSON.stringify(before[name]),
    ),
  );
}
