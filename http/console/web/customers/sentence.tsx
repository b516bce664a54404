// One cause of refused checks, in words.

import type { ReactElement, ReactNode } from 'react';
import { shortId } from '../names';
import { meterWords } from '../plans/known_plans';
import { address } from '../routes';
import type { RefusalCause } from '../schema';
import { rateLimitText } from '../screens/quota';
import { text } from '../text';
import { capital, clock, date, fill, number } from '../text/formats';

function day(time: string): string {
  const local = new Date(time);
  const isMidnight = local.getHours() + local.getMinutes() === 0;
  return text.causeDay(isMidnight ? date(time) : `${date(time)}, ${clock(time)}`);
}

function moment(time: string): string {
  const isToday = new Date(time).toDateString() === new Date().toDateString();
  return isToday ? text.causeClock(clock(time)) : day(time);
}

function quotaTemplate({ quota, heaviest, resolved }: RefusalCause): string {
  const { causes } = text;
  if (!quota) return resolved ? causes.resolved : causes.quotaUnknown;
  if (resolved) return causes.quotaRefilled;
  return [
    heaviest ? causes.quotaShared : causes.quota,
    quota.remaining > 0 ? causes.quotaTooSmall : '',
    quota.remaining < 0 ? causes.quotaDebt : '',
    quota.resetsAt ? causes.quotaResets : causes.quotaStays,
  ].join(' ');
}

function templateOf(cause: RefusalCause): string {
  const { code, by, resolved, values } = cause;
  const { causes } = text;
  if (code === 'quota_exceeded') return quotaTemplate(cause);
  if (by === 'derived_token') return causes.derived;
  if (resolved) return causes.resolved;
  if (by === 'secret') return causes.oldSecret;
  if (code === 'rate_limited' && by !== 'unknown') return causes.rate;
  if (cause.rateLimit && cause.accountRateLimit) return causes.eitherRate;
  const hasDetails = values.length > 0 || cause.effectiveAt;
  return (hasDetails && (causes as Record<string, string>)[code]) || causes.other;
}

function keyLink(id: string, name: string | null): ReactNode {
  return (
    <a href={address('keys', id)}>
      <code>{name ?? shortId(id)}</code>
    </a>
  );
}

const valuesShown = 5;

function partsOf(cause: RefusalCause): Record<string, ReactNode> {
  const { quota, heaviest, values } = cause;
  const isShared = cause.by === 'account' && cause.account;
  const key = keyLink(cause.keyId, cause.keyName);
  const account = <bdi>{cause.accountName ?? text.customerThe}</bdi>;
  const more = values.length > valuesShown ? ', …' : '';
  return {
    key,
    account,
    who: isShared ? account : key,
    code: text.keyOutcomes[cause.code] ?? cause.code,
    time: cause.effectiveAt && moment(cause.effectiveAt),
    values: <code>{values.slice(0, valuesShown).join(', ') + more}</code>,
    rate: rateLimitText(cause.by === 'account' ? cause.accountRateLimit : cause.rateLimit),
    sharedRate: rateLimitText(cause.accountRateLimit),
    used: quota && number(quota.used),
    total: quota && number(quota.total),
    left: quota && number(Math.abs(quota.remaining)),
    resets: quota?.resetsAt && day(quota.resetsAt),
    heaviest: heaviest && keyLink(heaviest.keyId, heaviest.name),
    part: heaviest && number(heaviest.used),
  };
}

export function Sentence({ of }: { of: RefusalCause }): ReactElement {
  // A named quota stops only the checks that count on its meter.
  let lead = of.exceeded ? `${capital(text.keyOutcomes.quota_exceeded)}.` : text.causeBlocked;
  if (of.count > 0) {
    lead = of.resolved
      ? text.causeUntil(of.count, moment(of.lastAt))
      : text.causeSince(of.count, moment(of.firstAt));
  }
  const cap = of.quota?.overageCap;
  return (
    <>
      <strong>{lead}</strong> {fill(templateOf(of), partsOf(of))}
      {of.exceeded && ` ${text.namedSize}: ${of.exceeded}.`}
      {!of.resolved && cap !== undefined && ` ${text.whyCapped(cap)}`}
      {of.by === 'plan' && !of.resolved && ` ${meterWords.withheld}.`}
      {of.keys > 1 && of.by !== 'account' && ` ${text.causeOtherKeys(of.keys - 1)}`}
    </>
  );
}
