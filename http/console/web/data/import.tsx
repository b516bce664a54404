// Imports a table of keys. The server reads the file, with the code of `keyledger keys import`.

import { useMemo, useState, type ReactElement } from 'react';
import { Problem } from '../api';
import { useForm } from '../form';
import { Trouble } from '../parts/trouble';
import type { Row } from '../reports/source';
import { address } from '../routes';
import type { ImportedTable } from '../schema';
import { text } from '../text';
import { list } from '../text/formats';
import type { Workspace } from '../types';
import { Columns, isAmbiguous, Sample, stops } from './import_columns';
import { firstOptions, ImportOptions, inFormsWords, readingOf } from './import_options';
import { usePreview } from './preview';

// In Base64, this fits the 8 MiB of a request.
const fileBytesMax = 6e6;

interface Upload {
  file: string;
  exportedAt: string;
}

function base64Of(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(';base64,')[1] ?? '');
    reader.onerror = reject;
    reader.readAsDataURL(file);
  });
}

function obstacleOf({ problems, columns = [], keys }: ImportedTable): string {
  if (problems.length === 0) return keys ? '' : text.importEmpty;
  const said = problems.join('\n');
  if (/has no keys|no contiene claves/.test(said)) return text.importEmpty;
  const unknown = columns.filter(stops).map(({ name }) => `“${name}”`);
  if (columns.some(isAmbiguous) && said.includes('--tokens')) return text.importAmbiguous;
  if (unknown.length > 0 && /not understood|no se entiende/.test(said)) {
    return text.importDecide(list(unknown));
  }
  if (/names no column|no nombra ninguna/.test(said)) return text.importNoKeyColumn;
  return inFormsWords(said);
}

// The usual sentence for a status would hide how many keys were imported before it.
function explained(problem: Problem | null): Problem | null {
  if (!problem?.message || problem.fields.length > 0) return problem;
  return new Problem(400, { detail: inFormsWords(problem.message) });
}

function Notices({ of }: { of: ImportedTable }): ReactElement {
  return (
    <>
      {of.notices.map((one) => (
        <p key={one} className="muted small">
          {inFormsWords(one)}
        </p>
      ))}
    </>
  );
}

function Imported({ result, slug }: { result: ImportedTable; slug: string }): ReactElement {
  const { keys = 0, skipped = 0, thereBefore = 0 } = result;
  return (
    <section className="panel stack close" role="status">
      <h2>{text.importDone(keys - thereBefore)}</h2>
      {skipped + thereBefore > 0 && <p>{text.importExisted(skipped + thereBefore)}</p>}
      <Notices of={result} />
      <a className="button add" href={address('keys', '', { workspace: slug })}>
        {text.importShowKeys}
      </a>
    </section>
  );
}

function Plan({ workspace, upload }: { workspace: Workspace; upload: Upload }): ReactElement {
  const environment = workspace.environments[0]?.name ?? '';
  const { form, field, writing } = useForm({ ...firstOptions, environment });
  const [result, setResult] = useState<ImportedTable | undefined>();
  const path = `workspaces/${workspace.slug}/keys:import-table`;
  const reading = readingOf(form);
  const dryRun = useMemo(
    () => ({ ...upload, ...reading, dryRun: true }),
    [upload, JSON.stringify(reading)],
  );
  const preview = usePreview<ImportedTable>(path, dryRun);
  const plan = preview.body;
  // The columns stay after a refusal, so that the choice that caused it can be undone.
  const [columns, setColumns] = useState(plan?.columns);
  if (plan?.columns?.length && plan.columns !== columns) setColumns(plan.columns);
  const obstacle = plan && obstacleOf(plan);
  const send = async (): Promise<void> => {
    const rest = { skipExisting: form.skipExisting, reason: form.reason.trim() || undefined };
    const body = { ...upload, ...reading, ...rest };
    setResult((await writing.write<ImportedTable>(path, { method: 'POST', body }))?.body);
  };
  if (result) return <Imported result={result} slug={workspace.slug} />;
  return (
    <>
      <div className="stack close" aria-live="polite" aria-busy={preview.busy}>
        {!plan && preview.busy && <p className="muted">{text.importReading}</p>}
        {plan && (
          <div className={`banner ${obstacle ? 'warn' : 'good'}`}>
            <p>
              {obstacle || text.importReady(plan.keys ?? 0, workspace.name)}{' '}
              {Boolean(plan.leftOut) && text.importLeftOut(plan.leftOut ?? 0)}
            </p>
            {!obstacle && (
              <button
                type="button"
                className="primary"
                disabled={preview.busy || writing.busy}
                onClick={() => void send()}
              >
                {text.importStart(plan.keys ?? 0)}
              </button>
            )}
          </div>
        )}
        <Trouble problem={explained(preview.problem)} again={preview.again} />
        <Trouble problem={explained(writing.problem)} change again={() => void send()} />
        {plan && <Notices of={plan} />}
      </div>
      <div className="halves">
        {columns && (
          <Columns
            columns={columns}
            chosen={form.columns}
            onChange={(chosen) => field.change({ columns: chosen })}
          />
        )}
        <ImportOptions {...{ field, workspace }} lacksKeyColumn={plan?.columns?.length === 0} />
      </div>
      {plan?.sample?.[0] && <Sample keys={plan.sample as Row[]} workspace={workspace.slug} />}
    </>
  );
}

export function Import({ workspace }: { workspace: Workspace }): ReactElement {
  const [upload, setUpload] = useState<Upload | null>(null);
  const [refusal, setRefusal] = useState('');
  const choose = async (file?: File): Promise<void> => {
    setUpload(null);
    setRefusal('');
    if (!file) return;
    if (/\.(xlsx?|ods|numbers)$/i.test(file.name)) return setRefusal(text.importWorkbook);
    if (file.size > fileBytesMax) return setRefusal(text.importTooLarge);
    const exportedAt = new Date(file.lastModified).toISOString();
    await base64Of(file).then(
      (bytes) => setUpload({ file: bytes, exportedAt }),
      () => setRefusal(text.importUnreadable),
    );
  };
  return (
    <div className="stack">
      <section className="panel stack close">
        <h2>{text.importTitle(workspace.name)}</h2>
        <p className="muted">{text.importAbout}</p>
        <input
          type="file"
          aria-label={text.importFile}
          // Otherwise the browser ignores a corrected file of the same name.
          onClick={({ currentTarget }) => (currentTarget.value = '')}
          onChange={({ target }) => void choose(target.files?.[0])}
        />
        {refusal && <Trouble problem={new Problem(400, { detail: refusal })} />}
      </section>
      {upload && <Plan {...{ workspace, upload }} />}
    </div>
  );
}
