// A customer's statements, and the dialog for their cap on a meter's overage.

import { useState, type ReactElement } from 'react';
import { useForm } from '../form';
import { Dialog } from '../parts/dialog';
import { NumberField } from '../parts/fields';
import { Opener } from '../parts/icons';
import { TableLayout } from '../parts/table_layout';
import { useReading } from '../reading';
import type { Page, Statement } from '../types';
import { Actions, type ChangeProperties } from './dialogs';
import { splitOf, type Cap, type Units } from './meter';
import { meterName, overageText } from './named_meters';
import { dayRange, number, numberOrText, text } from './text';
import { Trouble } from './trouble';

type Period = Pick<Statement, 'from' | 'until' | 'timeZone' | 'plan' | 'final' | 'meters'> & Units;

function usageIn(period: Period): ReactElement[] {
  return Object.entries({ ...period.meters, cost: period }).map(([meter, units]) => (
    <p key={meter}>
      {`${meterName(meter, text.quota)}: ${number(units.cost)} `}
      <span className="muted small help">{splitOf(units, text.quota)}</span>
    </p>
  ));
}

export function Statements(): ReactElement {
  const [isOpen, setOpen] = useState(false);
  const { body, problem, again } = useReading<Page<Period>>(isOpen ? 'statements' : null);
  const words = text.billing;
  return (
    <details className="beneath" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <Opener>{words.statements}</Opener>
      <Trouble {...{ problem, again }} unreadable={words.unreadable} />
      {isOpen && !problem && (
        <TableLayout
          caption={words.statements}
          items={body && body.items}
          keyOf={({ from }) => from}
          columns={[
            [text.details.period, '', (one) => dayRange(one.from, one.until, one.timeZone)],
            [words.plan, '', ({ plan }) => plan],
            [text.quota.usage, '', usageIn],
            [words.status, 'muted', ({ final }) => (final ? words.final : words.open)],
          ]}
        />
      )}
    </details>
  );
}

export function CapDialog(of: Cap & Omit<ChangeProperties, 'item'>): ReactElement {
  const { meter, most, cap, onClose, onChanged } = of;
  const { form, field, writing } = useForm({ cap: String(cap ?? '') });
  const words = text.billing;
  const entered = form.cap ? numberOrText(form.cap) : null;
  const isTooHigh = typeof entered === 'number' && typeof most === 'number' && entered > most;
  const send = async (): Promise<void> => {
    const body = { overageCaps: { [meter]: entered } };
    if (await writing.write('customer', { method: 'PATCH', body })) onChanged(words.saved);
  };
  return (
    <Dialog title={meterName(meter, text.quota)} onClose={onClose} onSubmit={() => void send()}>
      <NumberField
        {...field}
        name="cap"
        invalid={isTooHigh ? words.tooHigh(number(most)) : ''}
        label={words.cap}
        help={words.help(overageText(most, text.quota))}
        autoFocus
      />
      <Trouble problem={writing.problem} change again={() => void send()} />
      <Actions busy={writing.busy} onClose={onClose} label={text.actions.save} />
    </Dialog>
  );
}
