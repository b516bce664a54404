// The limits in force for a key or account.

import type { ReactElement } from 'react';
import { Meter } from '../parts/cards';
import { When } from '../parts/words';
import type * as schema from '../schema';
import { text } from '../text';
import { language, number } from '../text/formats';
import type { Key, Quota, Workspace } from '../types';

// A record's `quota` and `rateLimit` are only its own, without those of its plan.
export function quotaOf(key: Key): Quota | null {
  return (key.limits ?? key).quota;
}

export const namedQuotasOf = (key: Key): [string, schema.NamedLimitInForce][] =>
  Object.entries(key.limits?.namedLimits ?? {}).filter(([, { kind }]) => kind === 'quota');

export function rateLimitOf(key: Key, workspace: Workspace | null): schema.RateLimit | null {
  const environment = workspace?.environments.find(({ name }) => name === key.environment);
  const inherited = key.origin === 'account' ? null : environment?.rateLimit;
  return (key.limits ?? key).rateLimit ?? inherited ?? null;
}

// `total` is the limit and the credits, so `used` exceeds it by the overage. A record of the past
// has no health, but its balance tells as much.
export function shareOf(key: Key): { used: number; total: number } | undefined {
  const quota = quotaOf(key);
  if (!quota) return undefined;
  const fullest = key.health?.quota?.limitName ? undefined : key.health?.quota;
  if (fullest?.included) return { used: fullest.used, total: fullest.included };
  if (fullest && quota.overage === undefined) return fullest;
  const total = quota.limit + Math.max(quota.credits ?? 0, 0);
  return { used: total + (quota.overageUsed || -quota.remaining), total };
}

// Whether checks that cost units are still allowed, if only as overage.
export const hasRoom = ({ remaining = 1, overage, overageUsed = 0 }: Balance): boolean =>
  remaining > 0 || overage === 'unlimited' || overageUsed < Number(overage ?? 0);

type Balance = Pick<schema.NamedLimitInForce, 'remaining' | 'overage' | 'overageUsed'>;

// What follows the size of a quota. Empty for a hard limit.
export const overageText = (overage?: schema.Overage): string =>
  overage ? ` + ${text.quotaOverage(Number(overage))}` : '';

export function rateLimitText(rate: schema.RateLimit | null | undefined): string {
  return rate ? text.keyRate(number(rate.limit), text.span(rate.window)) : text.newKeyNoLimit;
}

export const weekdays = 'monday tuesday wednesday thursday friday saturday sunday'.split(' ');

// The year 2024 began on a Monday, and had a February 29.
export function anchorText(window: string, anchor: string): string {
  if (window === 'month') return text.quotaDayOfMonth(anchor);
  if (window === 'week') {
    const day = new Date(2024, 0, 1 + weekdays.indexOf(anchor));
    return day.toLocaleDateString(language, { weekday: 'long' });
  }
  const day = new Date(`2024-${anchor}T12:00`);
  return day.toLocaleDateString(language, { day: 'numeric', month: 'long' });
}

export function quotaLimit(quota: schema.Quota | null): string {
  if (!quota) return text.newKeyNoLimit;
  const { limit, window, timeZone, anchor, overage } = quota;
  const per =
    anchor && window
      ? text.quotaFrom(window, anchorText(window, String(anchor)))
      : text.quotaPer(window ?? '');
  return `${number(limit)} ${per}${timeZone ? ` (${timeZone})` : ''}${overageText(overage)}`;
}

export function QuotaUsed({ of }: { of: Key }): ReactElement | null {
  const [quota, share] = [quotaOf(of), shareOf(of)];
  if (!quota || !share) return null;
  const { remaining, resetsAt, credits = 0, overageUsed = 0 } = quota;
  const isOpen = hasRoom(quota);
  return (
    <>
      {quotaLimit(quota)}
      {of.plan && (of.quota || of.quotaOverride) && (
        <p className="muted small">{text.planException}</p>
      )}
      <Meter used={share.used} limit={share.total} isOpen={isOpen} label={text.keyQuotaLeft} />
      <p>
        <strong>{text.keyUsed(number(share.used), number(share.total))}</strong>
      </p>
      {credits !== 0 && (
        <p className={credits < 0 ? 'error' : undefined}>
          {credits < 0 ? text.quotaDebt : text.quotaCredits}: {number(Math.abs(credits))}
        </p>
      )}
      {overageUsed > 0 && (
        <p>
          {text.namedOverage}: {number(overageUsed)}
        </p>
      )}
      {remaining > 0 && (
        <p>
          {text.quotaRemaining}: {number(remaining)}
        </p>
      )}
      {!isOpen && <p className="error">{text.quotaSpent}</p>}
      {/* Beside a used-up quota, the overdraft would look like units that are left. */}
      {remaining > 0 && !!quota.overdraft && (
        <>
          <p>
            {text.overdraft}: {number(quota.overdraft)}
          </p>
          <p className="muted small">{text.overdraftMeaning}</p>
        </>
      )}
      {resetsAt && (
        <p>
          {text.quotaResets}: <When at={resetsAt} inline />
        </p>
      )}
    </>
  );
}
