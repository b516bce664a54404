// A plan, how much of its quota is used, and when that resets. The console's preview shows it too,
// so it gets its texts from the caller.

import type { ReactElement, ReactNode } from 'react';
import type { Anchor, LimitsInForce, NamedLimitInForce } from '../schema';
import { clock, date, exact, fill, language, number } from '../text/formats';
import type { Quota, Window } from '../types';
import type { en } from './text/en';

// What a customer's `quota` and a named quota both say.
type Standing = Pick<NamedLimitInForce, 'remaining' | 'overage' | 'overageUsed' | 'resetsAt'>;

export interface Meter {
  plan: string | null;
  quota: (Quota & Standing) | null;
  rateLimit: Window | null;
  suspended: boolean;
  // How many of the customer's keys draw on it, and the names of the first few.
  keys: number;
  keyNames: string[];
}

const parts = ['fromPlan', 'fromCredits', 'overage', 'adjustments'] as const;
type Split = Partial<Record<(typeof parts)[number], number>>;
type Paid = Required<Omit<Split, 'adjustments'>> | null | undefined;
export type Units = Split & { cost: number };

export type NamedTerms = Pick<LimitsInForce, 'namedLimits' | 'meterCredits'> & {
  // Those of the current statement.
  meters?: Record<string, Units>;
};

export interface Cap {
  meter: string;
  // The overage that the seller allows.
  most: number | 'unlimited';
  cap?: number;
}

export interface Customer extends NamedTerms {
  status: 'active' | 'suspended' | 'expired';
  // The plan's name.
  nextPlan: string | null;
  nextPlanAt: string | null;
  expiresAt: string | null;
  keyRateLimit: Window | null;
  // The units of the current billing period, if the node knows how they were paid.
  paid?: Paid;
  // Those that the session may change.
  caps?: Cap[];
  statements?: boolean;
  withheldScopes?: string[];
}

export type Words = (typeof en)['quota'];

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
export function terms(of: Window & { anchor?: Anchor }, words: Words): string {
  const window = of.window ?? '';
  const named = words.windows[of.anchor ? 'anchored' : window];
  return `${number(of.limit)} ${named ?? words.per(span(window).replace(/^1\s/, ''))}`;
}

const unbroken = (words: string): string => words.replace(/ /g, '\u00a0');

export const splitOf = (units: Split | null | undefined, words: Words): string =>
  parts
    .flatMap((part) => (units?.[part] ? unbroken(`${number(units[part]!)} ${words[part]}`) : []))
    .join(' · ');

export const overageText = (units: number | string, words: Words): string =>
  typeof units === 'number' ? words.most(number(units)) : words.unlimited;

export function isSpent({ remaining = 1, overage, overageUsed = 0 }: Standing): boolean {
  return remaining <= 0 && overage !== 'unlimited' && overageUsed >= Number(overage ?? 0);
}

export function overageLine(of: Standing, words: Words): ReactNode {
  const { overage, overageUsed = 0 } = of;
  const most = overageUsed > Number(overage ?? 0) ? words.noMore : overageText(overage ?? 0, words);
  return !!(overage || overageUsed) && <p>{`${words.extra}: ${number(overageUsed)} (${most})`}</p>;
}

export function denialLine(of: Standing, words: Words, own?: Cap): ReactNode {
  // Only the main quota has an overage, and a higher cap helps only if the seller's has room.
  const isCapped = own && of.overage !== undefined && !isSpent({ ...of, overage: own.most });
  const why = isCapped ? words.capped : of.resetsAt ? words.spentUntilReset : words.spent;
  return isSpent(of) && <p className="error">{why}</p>;
}

interface Properties {
  of: Meter;
  words: Words;
  // Set if only some of the customer's keys draw on it.
  namesKeys?: boolean;
  // Set if it is the meter of a customer as a whole.
  customer?: Customer | null;
  children?: ReactNode;
}

export function MeterCard(properties: Properties): ReactElement | null {
  const { of, words, namesKeys, customer, children } = properties;
  const { plan, quota, rateLimit, suspended, keys, keyNames } = of;
  const { status, nextPlan, nextPlanAt, expiresAt, keyRateLimit, paid } = customer ?? {};
  const split = splitOf(paid, words);
  const limits = [
    quota && terms(quota, words),
    rateLimit && words.most(terms(rateLimit, words)),
    keyRateLimit && words.mostPerKey(terms(keyRateLimit, words)),
  ];
  const hasExpired = status === 'expired';
  const cap = customer?.caps?.find(({ meter }) => meter === 'cost');
  const showsKeys = namesKeys && keys > 0;
  const contents = [...limits, split, suspended, expiresAt, nextPlanAt, showsKeys, children];
  // A plan whose limits are all named has nothing for this card, so it heads the meters' cards.
  if (!contents.some(Boolean)) return plan ? <h2>{words.plan(plan)}</h2> : null;
  return (
    <div className="allowance">
      <div className="row">
        <h2>{plan ? words.plan(plan) : words.usage}</h2>
        <p className="muted small">{limits.filter(Boolean).join(' · ')}</p>
      </div>
      {quota && <Gauge {...shareOf(quota, paid)} words={words} label={words.limit} />}
      {quota && overageLine(quota, words)}
      {split && <p className="muted">{`${words.period} ${split}`}</p>}
      {suspended && <p className="error">{words.suspended}</p>}
      {expiresAt && (
        <p className={hasExpired ? 'error' : undefined}>
          {fill(hasExpired ? words.expired : words.expires, { time: <Deadline at={expiresAt} /> })}
        </p>
      )}
      {nextPlanAt && (
        <p>{fill(words.nextPlan, { plan: nextPlan, time: <Deadline at={nextPlanAt} /> })}</p>
      )}
      {!suspended && !hasExpired && quota && denialLine(quota, words, cap)}
      {showsKeys && (
        <p className="muted small">
          {words.usedBy} {keyNames.join(', ')}
          {keys > keyNames.length && ` +${number(keys - keyNames.length)}`}
        </p>
      )}
      {children}
    </div>
  );
}

interface Share {
  used: number;
  total: number;
  // Requests are refused.
  spent: boolean;
  resetsAt?: string | null;
  credits?: number;
}

function shareOf(of: Quota & Standing, paid: Paid): Share {
  const { limit, overageUsed, resetsAt } = of;
  // The server's `remaining` stays at 0 during overage.
  const remaining = overageUsed ? -overageUsed : of.remaining;
  // Negative credits are a debt, which `remaining` already counts as used.
  let credits = Math.max(of.credits ?? 0, 0);
  // A balance omits spent credits. The statement has them, if it counts the same other units.
  if (paid && paid.fromPlan + paid.overage === limit + credits - remaining) {
    credits += paid.fromCredits;
  }
  const total = limit + credits;
  return { used: total - remaining, total, spent: isSpent(of), resetsAt, credits };
}

export function Gauge(of: Share & { words: Words; label: string }): ReactElement {
  const { used, total, spent, resetsAt, credits = 0, words, label } = of;
  const percent = used < total ? Math.floor((100 * used) / total) : 100;
  const tone = spent ? 'spent' : percent >= 80 ? 'near' : undefined;
  const said = words.used(number(used), number(total));
  return (
    <>
      <div
        className="gauge"
        role="meter"
        aria-label={label}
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
