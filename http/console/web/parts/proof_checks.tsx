// Verifies a key's checks on request, from the server or from a saved proof. There may be millions.

import { useId, useState, type FormEvent, type ReactElement } from 'react';
import { daysAgo, endOf, startOf } from '../days';
import { fetchPages, useVerdict, type Job } from '../proof/reading';
import { chooseFile, fileNameOf, pagesIn } from '../proof/saved';
import { text } from '../text';
import { exact } from '../text/formats';
import { EncodingField } from './encoding_field';
import { TextField } from './fields';
import { ProofSummary } from './proof_summary';

function Result({ job, cancel }: { job: Job; cancel: () => void }): ReactElement {
  const verdict = useVerdict(job);
  const isRunning = verdict.state === 'checking';
  return (
    <div role="status" aria-busy={isRunning}>
      <ProofSummary verdict={verdict}>
        {isRunning && (
          <button type="button" className="end" onClick={cancel}>
            {text.actionsCancel}
          </button>
        )}
      </ProofSummary>
      {verdict.state === 'verified' && (
        <p className="muted small">
          {text.historySealed}: {exact(verdict.history.sealedAt)}.{' '}
          {!verdict.history.withChecks && text.checksNotIncluded}
        </p>
      )}
    </div>
  );
}

export function ProofOfChecks({ id }: { id: string }): ReactElement {
  const field = useId();
  const [form, setForm] = useState({ first: '', last: '' });
  const [job, setJob] = useState<Job>();
  const [saved, setSaved] = useState<{ file?: File; encoding: string }>({ encoding: '' });
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const saves = (event.nativeEvent as SubmitEvent).submitter?.getAttribute('name') === 'save';
    const file = saves ? await chooseFile(fileNameOf(id)) : undefined;
    if (saves && !file) return;
    const asked = {
      withChecks: true,
      since: form.first ? Date.parse(startOf(form.first)) : undefined,
      until: form.last ? Date.parse(endOf(form.last)) : undefined,
    };
    setJob({ id, asked, file, pages: (stop) => fetchPages(id, asked, stop, file) });
  };
  const open = (part: Partial<typeof saved>): void => {
    const { file, encoding } = { ...saved, ...part };
    setSaved({ file, encoding });
    if (file) setJob({ id, pages: () => pagesIn(file, encoding || 'utf-8') });
  };
  const change = (part: Partial<typeof form>): void => setForm({ ...form, ...part });
  const day = { form, change, type: 'date', optional: true, max: daysAgo(0) };
  return (
    <section>
      <form className="stack" onSubmit={(event) => void submit(event)}>
        <div className="fields">
          <TextField {...day} name="first" label={text.checksFirstDay} />
          <TextField {...day} name="last" label={text.checksLastDay} min={form.first} />
        </div>
        <div className="row">
          <button type="submit">{text.checksVerify}</button>
          <button type="submit" name="save">
            {text.checksSave}
          </button>
        </div>
        <div className="fields">
          <div className="field">
            <label htmlFor={field}>{text.checksFile}</label>
            <input
              id={field}
              type="file"
              // Otherwise, choosing the same file again would do nothing.
              onClick={({ currentTarget }) => (currentTarget.value = '')}
              onChange={({ target }) => open({ file: target.files?.[0] })}
            />
          </div>
          <EncodingField value={saved.encoding} onChange={(encoding) => open({ encoding })} />
        </div>
        {job && <Result job={job} cancel={() => setJob(undefined)} />}
      </form>
    </section>
  );
}
