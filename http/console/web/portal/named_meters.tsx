// A card for each of a customer's meters, with its named limits. The console shows them too.

import { Fragment, type ReactElement, type ReactNode } from 'react';
import type { NamedLimit, NamedLimitInForce } from '../schema';
import { number } from '../text/formats';
import { denialLine, Gauge, isSpent, overageLine, splitOf, terms } from './meter';
import type { Cap, NamedTerms, Words } from './meter';

export { isSpent, overageText } from './meter';

export const meterName = (meter: string, words: Words): string =>
  meter === 'checks' || meter === 'cost' ? words[meter] : meter;

export function limitText(of: NamedLimit, words: Words): string {
  const size = terms({ ...of, window: of.window === 'never' ? '' : of.window }, words);
  if (of.kind === 'quota') return size;
  const except = of.except?.length ? ` (${words.except} ${of.except.join(', ')})` : '';
  return (of.per === 'key' ? words.mostPerKey : words.most)(size) + except;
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
  const { used, limit: total, resetsAt } = of;
  const spent = isSpent(of);
  return (
    <Fragment key={name}>
      <div className="row">
        <code>{name}</code>
        <p className="muted small">{limitText(of, words)}</p>
      </div>
      {used !== undefined && <Gauge {...{ used, total, spent, resetsAt, words }} label={name} />}
      {overageLine(of, words)}
      {denialLine(of, words, own)}
    </Fragment>
  );
}
