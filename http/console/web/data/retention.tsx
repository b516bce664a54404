// The retention rule, beside what it would remove.

import { useState, type FormEvent, type ReactElement } from 'react';
import { query } from '../api';
import { useForm } from '../form';
import { Reason } from '../parts/ask';
import { Facts } from '../parts/facts';
import { numberFault, TextField } from '../parts/fields';
import { Trouble } from '../parts/trouble';
import { useReading } from '../reading';
import type { PlannedRemoval, Retention as Rule, RetentionPreview } from '../schema';
import { may } from '../session';
import { notice } from '../store';
import { text } from '../text';
import { date, duration, fill, language, readNumber } from '../text/formats';
import { usePreview } from './preview';

// The form has days. A rule in another unit, such as 36h, stays as it was written.
const typedOf = (kept: string | null): string => kept?.replace(/d$/, '') ?? '';

function keptOf(typed: string): string | null {
  const days = readNumber(typed);
  return days === undefined ? typed.trim() || null : `${days}d`;
}

function removalText(removal: PlannedRemoval, kept: string | null): string {
  if (!removal) return kept ? text.retentionNothingYet : text.retentionNothing;
  const day = new Date(removal.before).toLocaleDateString(language, {
    dateStyle: 'long',
    timeZone: 'UTC',
  });
  const { events } = removal;
  if (events === 0) return text.retentionNothingYet;
  return events === null ? text.retentionAllBefore(day) : text.retentionEvents(events, day);
}

function InForce({ rule: { details, removed } }: { rule: Rule }): ReactElement {
  const time = details?.endsWith('d') ? duration(parseInt(details, 10) * 24 * 3600e3) : details;
  return (
    <p>
      <strong>{details ? fill(text.retentionKept, { time }) : text.retentionForever}</strong>{' '}
      {removed.details && fill(text.retentionRemoved, { date: date(removed.details.before) })}
    </p>
  );
}

function RuleForm({ first, reload }: { first: Rule; reload: () => void }): ReactElement {
  const [rule, setRule] = useState(first);
  const { form, field, writing } = useForm({
    details: typedOf(rule.details),
    reads: typedOf(rule.reads),
    archive: rule.archive,
    reason: '',
  });
  const next = { details: keptOf(form.details), reads: keptOf(form.reads), archive: form.archive };
  const preview = usePreview<RetentionPreview>(`ledger/retention:preview${query(next)}`);
  const planned = preview.busy ? null : preview.body;
  const isChanged = (['details', 'reads', 'archive'] as const).some((at) => next[at] !== rule[at]);
  const disabled = !may('cluster:write');
  const save = async (event?: FormEvent): Promise<void> => {
    event?.preventDefault();
    const body = { ...next, reason: form.reason.trim() || undefined };
    const sent = { method: 'PUT', body, revision: rule.revision } as const;
    const answer = await writing.write<Rule>('ledger/retention', sent);
    if (!answer) return;
    setRule(answer.body);
    field.change({ reason: '' });
    notice.set({ text: text.retentionSaved });
  };
  const kinds = ['details', 'reads'] as const;
  return (
    <form className="halves" onSubmit={(event) => void save(event)}>
      <div className="stack close">
        <InForce rule={rule} />
        {kinds.map((name) => (
          <TextField
            key={name}
            {...{ ...field, name, disabled }}
            className="limit"
            inputMode="numeric"
            invalid={/[a-z]/.test(form[name]) ? '' : numberFault(form[name].trim())}
            placeholder={text.retentionNoEnd}
            label={text.retentionKinds[name].label}
            help={text.retentionKinds[name].help}
          />
        ))}
        <label className="choice">
          <input
            type="checkbox"
            disabled={disabled}
            checked={form.archive === 'required'}
            onChange={({ target }) =>
              field.change({ archive: target.checked ? 'required' : 'optional' })
            }
          />
          {text.retentionArchive}
        </label>
        {!disabled && <Reason {...field} />}
      </div>
      <section className="panel stack close">
        <h2>{text.retentionEffect}</h2>
        <div aria-live="polite" aria-busy={preview.busy}>
          <Facts
            of={kinds.map((name) => [
              text.retentionKinds[name].name,
              planned ? removalText(planned[name], next[name]) : '…',
            ])}
          />
          <p className="muted small">{text.retentionStays}</p>
        </div>
        <Trouble problem={preview.problem} again={preview.again} />
        <Trouble problem={writing.problem} change again={() => void save()} load={reload} />
        {!disabled && (
          <button className="primary add" disabled={!isChanged || !planned || writing.busy}>
            {text.retentionSave}
          </button>
        )}
      </section>
    </form>
  );
}

export function Retention(): ReactElement {
  const { body, problem, again } = useReading<Rule>('ledger/retention');
  if (!body) return <Trouble problem={problem} again={again} />;
  return <RuleForm key={body.revision} first={body} reload={again} />;
}
