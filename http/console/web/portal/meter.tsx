// A plan, how much of its quota is used, and when that resets. The console's preview shows it too,
// so it gets its texts from the caller.

import type { ReactElement } from 'react';
import { clock, date, exact, fill, language, number } from '../text/formats';
import type { Quota, Window } from '../types';
import type { en } from './text/en';

export interface Meter {
  plan: string | null;
  quota: Quota | null;
  rateLimit: Window | null;
  suspended: boolean;
  // How many of the customer's keys draw on it, and the names of the first few.
  keys: number;
  keyNames: string[];
}

const parts = ['fromPlan', 'fromCredits', 'overage'] as const;
type Paid = Record<(typeof parts)[number], number> | null | undefined;

export interface Customer {
  status: 'active' | 'suspended' | 'expired';
  // The plan's name.
  nextPlan: string | null;
  nextPlanAt: string | null;
  expiresAt: string | null;
  keyRateLimit: Window | null;
  // The units of the current billing period, if the node knows how they were paid.
  paid?: Paid;
}

type Words = (typeof en)['quota'];

const units: Record<string, string> = {
  ms: 'millisecond',
  s: 'second',
  m: 'minute',
  h: 'hour',
  d: 'day',
};

// "30d" is "30 days".
export function span(length: string): string {
  const unit = units[length.replace(/\d/g, '')];
  if (!unit) return length;
  const format = { style: 'unit', unit, unitDisplay: 'long' } as const;
  return new Intl.NumberFormat(language, format).format(parseInt(length));
}

// "100 per calendar month"
export function terms(of: Window & Partial<Quota>, words: Words): string {
  const window = of.window ?? '';
  const named = words.windows[of.anchor ? 'anchored' : window];
  return `${number(of.limit)} ${named ?? words.per(span(window).replace(/^1\s/, ''))}`;
}

const unbroken = (words: string): string => words.replace(/ /g, '\u00a0');

interface Properties {
  of: Meter;
  words: Words;
  // Set if only some of the customer's keys draw on it.
  namesKeys?: boolean;
  // Set if it is the meter of a customer as a whole.
  customer?: Customer | null;
}

export function MeterCard({ of, words, namesKeys, customer }: Properties): ReactElement {
  const { plan, quota, rateLimit, suspended, keys, keyNames } = of;
  const { status, nextPlan, nextPlanAt, expiresAt, keyRateLimit, paid } = customer ?? {};
  const split = parts.flatMap((part) =>
    paid?.[part] ? unbroken(`${number(paid[part])} ${words[part]}`) : [],
  );
  const limits = [
    quota && terms(quota, words),
    rateLimit && words.most(terms(rateLimit, words)),
    keyRateLimit && words.mostPerKey(terms(keyRateLimit, words)),
  ];
  const hasExpired = status === 'expired';
  return (
    <div className="allowance">
      <div className="row">
        <h2>{plan ? words.plan(plan) : words.usage}</h2>
        <p className="muted small">{limits.filter(Boolean).join(' · ')}</p>
      </div>
      {quota && <Gauge of={quota} {...{ words, paid }} />}
      {split.length > 0 && <p className="muted">{`${words.period} ${split.join(' · ')}`}</p>}
      {suspended && <p className="error">{words.suspended}</p>}
      {expiresAt && (
        <p className={hasExpired ? 'error' : undefined}>
          {fill(hasExpired ? words.expired : words.expires, { time: <Deadline at={expiresAt} /> })}
        </p>
      )}
      {nextPlanAt && (
        <p>{fill(words.nextPlan, { plan: nextPlan, time: <Deadline at={nextPlanAt} /> })}</p>
      )}
      {!suspended && !hasExpired && quota && quota.remaining <= 0 && (
        <p className="error">{quota.resetsAt ? words.spentUntilReset : words.spent}</p>
      )}
      {namesKeys && keys > 0 && (
        <p className="muted small">
          {words.usedBy} {keyNames.join(', ')}
          {keys > keyNames.length && ` +${number(keys - keyNames.length)}`}
        </p>
      )}
    </div>
  );
}

function Gauge({ of, words, paid }: { of: Quota; words: Words; paid: Paid }): ReactElement {
  const { limit, remaining, resetsAt } = of;
  // Negative credits are a debt, which `remaining` already counts as used.
  let credits = Math.max(of.credits ?? 0, 0);
  // A balance omits spent credits. The statement has them, if it counts the same other units.
  if (paid && paid.fromPlan + paid.overage === limit + credits - remaining) {
    credits += paid.fromCredits;
  }
  const total = limit + credits;
  const used = total - remaining;
  const percent = remaining > 0 ? Math.floor((100 * used) / total) : 100;
  const tone = remaining <= 0 ? 'spent' : percent >= 80 ? 'near' : undefined;
  const said = words.used(number(used), number(total));
  return (
    <>
      <div
        className="gauge"
        role="meter"
        aria-label={words.limit}
        aria-valuenow={percent}
        aria-valuetext={said}
      >
        <div className={tone} style={{ width: `${percent}%` }} />
      </div>
      <div className="row">
        <p>
          <strong>{said}</strong>
          {credits > 0 && (
            <span className="muted"> {unbroken(words.withCredits(number(credits)))}</span>
          )}
        </p>
        {resetsAt && (
          <p className="muted">{fill(words.resetsOn, { time: <Deadline at={resetsAt} /> })}</p>
        )}
      </div>
    </>
  );
}

// People plan by these moments, so "tomorrow" isn't precise enough.
export function Deadline({ at }: { at: string }): ReactElement {
  return (
    <time dateTime={at} title={exact(at)}>
      {date(at)}, {clock(at)}
    </time>
  );
}
