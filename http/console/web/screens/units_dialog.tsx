// Adds or takes back credits, and charges or refunds units.

import type { ReactElement } from 'react';
import { customerName } from '../customers/record';
import { useForm } from '../form';
import { Ask, Reason } from '../parts/ask';
import { NumberField } from '../parts/fields';
import { SelectField } from '../parts/select';
import { metersOf } from '../plans/known_plans';
import type { RefundResult } from '../schema';
import { announce } from '../store';
import { text } from '../text';
import { readNumber } from '../text/formats';
import type { Key } from '../types';
import { namedQuotasOf, quotaOf } from './quota';

export type UnitsKind = 'credit' | 'withdraw' | 'charge' | 'refund';

interface Properties {
  kind: UnitsKind;
  item: Key;
  onClose: () => void;
}

function helpFor({ kind, item }: Properties): string {
  if (kind !== 'refund' || item.origin !== 'account') return text.unitsHelp[kind];
  return item.customerSince ? text.customerRefundHelp : text.quotaRefundAccountHelp;
}

// The meters on which it can be done.
export function metersFor(kind: UnitsKind, item: Key): string[] {
  if (kind === 'charge' || kind === 'refund') return ['cost', ...metersOf(item.workspace)];
  if (item.closedAt) return [];
  const quota = quotaOf(item);
  const isCredit = kind === 'credit';
  const own = quota && (isCredit || (quota.credits ?? 0) > 0) ? ['cost'] : [];
  const named = isCredit
    ? namedQuotasOf(item).map(([, { meter }]) => meter)
    : Object.keys(item.limits?.meterCredits ?? {});
  return [...new Set([...own, ...named])];
}

export function UnitsDialog(properties: Properties): ReactElement {
  const { kind, item, onClose } = properties;
  const meters = metersFor(kind, item);
  const { form, field, writing } = useForm({ units: '', meter: meters[0] ?? 'cost', reason: '' });
  const { meter } = form;
  const isCredit = kind === 'credit' || kind === 'withdraw';
  const member = isCredit ? 'units' : 'cost';
  const name = customerName(item);
  const send = async (): Promise<void> => {
    const entered = readNumber(form.units);
    if (entered === undefined) return;
    const units = entered * (kind === 'withdraw' ? -1 : 1);
    const onMeter = isCredit ? { units, meter } : { meters: { [meter]: units } };
    const amount = meter === 'cost' ? { [member]: units } : onMeter;
    const body = { ...amount, reason: form.reason.trim() || undefined };
    const path = `keys/${item.id}:${isCredit ? 'credit' : kind}`;
    const answer = await writing.write<RefundResult>(path, { method: 'POST', body });
    if (!answer) return;
    const returned = answer.body.meters?.[meter] ?? answer.body.refunded;
    announce(kind === 'refund' ? text.quotaRefunded(returned, units) : text.keySaved(name));
    onClose();
  };
  const label = text.unitsActions[kind];
  return (
    <Ask title={`${label}: ${name}`} {...{ label, writing, send, onClose }}>
      {meters.some((one) => one !== 'cost') && (
        <SelectField
          label={text.meterOne}
          value={meter}
          options={meters.map((one) => [one, one])}
          onChange={(chosen) => field.change({ meter: chosen })}
        />
      )}
      <NumberField
        {...field}
        name="units"
        pointer={`/${member}`}
        label={isCredit ? text.quotaCredits : text.quotaUnits}
        help={helpFor(properties)}
        required
      />
      <Reason {...field} />
    </Ask>
  );
}
