// A card for each of a customer's meters, with its named limits. The console shows them too.

import { Fragment, type ReactElement, type ReactNode } from 'react';
import type { NamedLimit, NamedLimitInForce } from '../schema';
import { number } from '../text/formats';
import { Gauge, splitOf, terms, type Cap, type NamedTerms, type Words } from './meter';

export const meterName = (meter: string, words: Words): string =>
  meter === 'checks' || meter === 'cost' ? words[meter] : meter;

export const overageText = (units: number | string, words: Words): string =>
  typeof units === 'number' ? words.most(number(units)) : words.unlimited;

export function limitText(of: NamedLimit, words: Words): string {
  const size = terms({ ...of, window: of.window === 'never' ? '' : of.window }, words);
  if (of.kind === 'quota') return size;
  const except = of.except?.length ? ` (${words.except} ${of.except.join(', ')})` : '';
  return (of.per === 'key' ? words.mostPerKey : words.most)(size) + except;
}

export function isSpent({ remaining = 1, overage, overageUsed = 0 }: NamedLimitInForce): boolean {
  return remaining <= 0 && overage !== 'unlimited' && overageUsed >= Number(overage ?? 0);
}

interface Properties {
  of: NamedTerms & { caps?: Cap[] };
  words: Words;
  below: (meter: string) => ReactNode;
}

export function NamedMeters({ of, words, below }: Properties): ReactElement {
  const limits = Object.entries(of.namedLimits ?? {});
  const credits = new Map(Object.entries(of.meterCredits ?? {}));
  const usage = new Map(Object.entries(of.meters ?? {}));
  const limited = limits.map(([, one]) => one.meter);
  const meters = new Set([...limited, ...credits.keys(), ...usage.keys()]);
  const cards = [...meters].sort().map((meter) => {
    const [held, split] = [credits.get(meter), splitOf(usage.get(meter), words)];
    const own = of.caps?.find((one) => one.meter === meter);
    const title = meterName(meter, words);
    return (
      <div key={meter} className="allowance" role="group" aria-label={title}>
        <h2>{title}</h2>
        {limits.map(([name, one]) => one.meter === meter && limitRows(name, one, words, own))}
        {!!held && <p>{`${words.credits}: ${number(held)}`}</p>}
        {split && <p className="muted">{`${words.period} ${split}`}</p>}
        {below(meter)}
      </div>
    );
  });
  return <>{cards}</>;
}

function limitRows(name: string, of: NamedLimitInForce, words: Words, own?: Cap): ReactElement {
  const { used, limit: total, resetsAt, overage, overageUsed = 0 } = of;
  const spent = isSpent(of);
  // Only the main quota has an overage, and a higher cap helps only if the seller's has room.
  const isCapped = own && overage !== undefined && !isSpent({ ...of, overage: own.most });
  const why = isCapped ? words.capped : resetsAt ? words.spentUntilReset : words.spent;
  const most = overageUsed > Number(overage ?? 0) ? words.noMore : overageText(overage ?? 0, words);
  return (
    <Fragment key={name}>
      <div className="row">
        <code>{name}</code>
        <p className="muted small">{limitText(of, words)}</p>
      </div>
      {used !== undefined && <Gauge {...{ used, total, spent, resetsAt, words }} label={name} />}
      {!!(overage || overageUsed) && <p>{`${words.extra}: ${number(overageUsed)} (${most})`}</p>}
      {spent && <p className="error">{why}</p>}
    </Fragment>
  );
}
