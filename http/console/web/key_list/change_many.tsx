// Revokes, suspends or resumes many keys, or sets their expiry. It lists them first.

import { useState, type ReactElement } from 'react';
import { daysAgo, lastMomentOf } from '../days';
import type { Field } from '../form';
import { Ask, Reason } from '../parts/ask';
import { Segments, TextField } from '../parts/fields';
import { Typed } from '../parts/typed';
import { millisecondsOf } from '../screens/key_form';
import { ReasonChoice, reasonOf } from '../screens/reason';
import { notice } from '../store';
import { text } from '../text';
import { duration, exact, list, number } from '../text/formats';
import type { Key, Workspace } from '../types';
import { batchSize, useBatches, type Progress } from './batches';
import { ByLastUse } from './by_last_use';

export type Action = 'suspend' | 'resume' | 'expire' | 'revoke';

interface Properties {
  workspace: Workspace;
  action: Action;
  keys: Key[];
  // Also called after a failure, and if the dialog was closed midway.
  onStopped: (done: Key[]) => void;
  onClose: () => void;
}

const day = 24 * 3600e3;
const emptyForm = { choice: '', own: '', reason: '', expires: '30d', date: '' };
type Form = typeof emptyForm;

function fieldsOf(action: Action, form: Form): object {
  if (action === 'revoke') return { reason: reasonOf(form) };
  const reason = form.reason.trim() || undefined;
  if (action !== 'expire') return { suspended: action === 'suspend', reason };
  const expiresAt = form.expires === 'date' ? lastMomentOf(form.date) : form.expires;
  return { expiresAt: expiresAt === 'never' ? null : expiresAt, reason };
}

function report(action: Action, progress: Progress, total: number): void {
  const { done, changed, lastEvent, notReached } = progress;
  const isEverywhere = notReached.length === 0;
  let said = text.manyChanged(changed, done - changed);
  if (done < total) said = `${text.manyProgress(done, total)} ${text.manyRest}`;
  else if (action === 'revoke' && isEverywhere) said = text.keyRevokedMany(done, number(lastEvent));
  if (!isEverywhere) said += ` ${text.manyNotEverywhere(list(notReached))}`;
  notice.set({ text: said, bad: done < total || !isEverywhere });
}

export function ChangeMany(properties: Properties): ReactElement {
  const { workspace, action, keys, onStopped, onClose } = properties;
  const [form, setForm] = useState(emptyForm);
  const { writing, done, run } = useBatches(keys);
  const change = (part: Partial<Form>): void => setForm({ ...form, ...part });
  const field = { form, change, problem: writing.problem };
  const revokes = action === 'revoke';
  const left = keys.slice(done);
  const isInUse = keys.some(({ lastUsedAt }) => Date.parse(lastUsedAt ?? '') > Date.now() - day);
  const labelFor = ({ length }: Key[]) => `${text.manyDo[action]} ${text.countKeys(length)}`;
  const send = async (): Promise<void> => {
    const path = `workspaces/${workspace.slug}/keys:${revokes ? 'revoke' : 'update'}`;
    const progress = await run(path, fieldsOf(action, form));
    if (progress.done > 0) report(action, progress, keys.length);
    onStopped(keys.slice(0, progress.done));
    if (progress.done === keys.length) onClose();
  };
  return (
    <Ask
      title={revokes ? text.dialogsRevokeManyTitle(keys.length) : labelFor(keys)}
      label={labelFor(left)}
      danger={revokes}
      wide
      {...{ writing, send, onClose }}
    >
      <ByLastUse keys={left} />
      <p>{text.manyHelp[action]}</p>
      {action === 'expire' && <Expiry {...field} keys={left} workspace={workspace} />}
      {revokes ? <ReasonChoice form={form} onChange={change} /> : <Reason {...field} />}
      {revokes && isInUse && <Typed name={workspace.slug} phrase={text.dialogsTypeMany} />}
      {keys.length > batchSize && (writing.busy || done > 0) && (
        <div role="status">
          <meter value={done} max={keys.length} aria-hidden />
          {text.manyProgress(done, keys.length)} {!writing.busy && text.manyRest}
        </div>
      )}
      {revokes && writing.busy && <p className="waiting">{text.dialogsWaiting}</p>}
    </Ask>
  );
}

function Expiry(of: Field<Form> & Pick<Properties, 'keys' | 'workspace'>): ReactElement {
  const { keys, workspace, ...field } = of;
  const lifetime = workspace.maxKeyLifetime ? millisecondsOf(workspace.maxKeyLifetime) : 0;
  const limit = duration(lifetime);
  const issued = (key: Key): number => Date.parse(key.rotatedAt ?? key.createdAt);
  const oldest = keys.reduce((one, next) => (issued(next) < issued(one) ? next : one), keys[0]);
  const expired = keys.filter((key) => key.status === 'expired').length;
  return (
    <>
      <Segments
        legend={text.newKeyExpires}
        value={field.form.expires}
        options={[
          ...['7d', '30d', '90d'].map((value) => ({ value, label: text.span(value) })),
          { value: 'date', label: text.newKeyOnDate },
          ...(lifetime ? [] : [{ value: 'never', label: text.newKeyNever }]),
        ]}
        onChange={(expires) => field.change({ expires })}
      />
      {field.form.expires === 'date' && (
        <TextField
          {...field}
          name="date"
          label={text.newKeyDate}
          type="date"
          min={daysAgo(0)}
          max="9999-12-30"
          required
        />
      )}
      {lifetime > 0 && oldest && (
        <p className="muted">
          {text.manyLifetime(limit, oldest.name ?? oldest.id, exact(issued(oldest) + lifetime))}
        </p>
      )}
      {expired > 0 && <p className="banner warn">{text.manyRevived(expired)}</p>}
    </>
  );
}
