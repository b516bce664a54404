// A customer's meters as the portal shows them, and what differs from their plan.

import type { ReactElement } from 'react';
import { meterWords } from '../plans/known_plans';
import { NamedMeters } from '../portal/named_meters';
import { text } from '../text';
import { number } from '../text/formats';
import type { Key } from '../types';

export function CustomerMeters({ item }: { item: Key }): ReactElement | null {
  const { limits, namedLimits, overageCaps, closedAt } = item;
  if (closedAt || !(limits?.namedLimits || limits?.meterCredits)) return null;
  const below = (meter: string): ReactElement => {
    const isOnMeter = (name: string): boolean => limits.namedLimits?.[name]?.meter === meter;
    const own = Object.keys(namedLimits ?? {}).filter(isOnMeter).join(', ');
    const cap = overageCaps?.[meter];
    return (
      <>
        {typeof cap === 'number' && <p>{`${text.meterCap}: ${number(cap)}`}</p>}
        {item.plan && own && <p className="muted small">{`${own}: ${text.planException}`}</p>}
      </>
    );
  };
  return (
    <section className="allowances" aria-label={text.metersTitle}>
      <NamedMeters of={limits} words={meterWords} below={below} />
    </section>
  );
}
