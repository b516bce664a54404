// What a file doesn't say about its keys.

import type { ReactElement } from 'react';
import type { Field } from '../form';
import { Reason } from '../parts/ask';
import { EncodingField } from '../parts/encoding_field';
import { NumberField, TextField } from '../parts/fields';
import { SelectField } from '../parts/select';
import type { ChosenColumn } from '../schema';
import { text } from '../text';
import { numberOrText } from '../text/formats';
import type { Workspace } from '../types';

export const firstOptions = {
  columns: [] as ChosenColumn[],
  environment: '',
  scopes: '',
  values: '',
  keyColumn: '',
  encoding: '',
  unitsPerDollar: '',
  all: false,
  customers: false,
  hashSkipsPrefix: false,
  skipExisting: false,
  reason: '',
};
export type Options = typeof firstOptions;

// The part of the request that a dry run depends on.
export function readingOf(form: Options): object {
  const scopes = form.scopes.split(/[\s,;]+/).filter(Boolean);
  const tokens = form.values === 'tokens';
  const key = { name: form.keyColumn.trim(), field: tokens ? 'token' : 'digest' };
  const isNamed = key.name && !form.columns.some(({ name }) => name === key.name);
  return {
    columns: isNamed ? [...form.columns, key] : form.columns,
    environment: form.environment,
    scopes: scopes.length > 0 ? scopes : undefined,
    tokens,
    hash: (!tokens && form.values) || undefined,
    encoding: form.encoding || undefined,
    unitsPerDollar: form.unitsPerDollar ? numberOrText(form.unitsPerDollar) : undefined,
    all: form.all,
    customers: form.customers || undefined,
    hashSkipsPrefix: form.hashSkipsPrefix,
  };
}

// The server's messages name the command's flags, and this names the form's fields instead.
export function inFormsWords(message: string): string {
  const labels: Record<string, string> = {
    scopes: text.keysScopes,
    environment: text.keysEnvironment,
    all: text.importSwitches.all,
    customers: text.importSwitches.customers,
    encoding: text.fileEncoding,
    tokens: text.importTokens,
    hash: text.importValues,
    column: text.importColumns,
    'hash-skips-prefix': text.importSwitches.hashSkipsPrefix,
    'units-per-dollar': text.importUnits,
  };
  return message
    .replace(/\bfile:(\d+):/g, (_, line) => `${text.importLine} ${line}:`)
    .replace(/(^|\. )file: /, `$1${text.importFile}: `)
    .replace(/--([a-z-]+)/g, (flag, name) => (labels[name] ? `“${labels[name]}”` : flag));
}

const pairs = (names: string[]): [string, string][] => names.map((name) => [name, name]);
const hashes = pairs(['sha256', 'sha512', 'sha512-unhex', 'hmac-sha256']);

interface Properties {
  field: Field<Options>;
  workspace: Workspace;
  lacksKeyColumn: boolean;
}

export function ImportOptions({ field, workspace, lacksKeyColumn }: Properties): ReactElement {
  const { form, change } = field;
  const box = (name: keyof typeof text.importSwitches): ReactElement => (
    <label className="choice">
      <input
        type="checkbox"
        checked={form[name]}
        onChange={({ target }) => change({ [name]: target.checked })}
      />
      {text.importSwitches[name]}
    </label>
  );
  return (
    <div className="stack close">
      <h2>{text.importOptions}</h2>
      <div className="fields">
        <SelectField
          label={text.importValues}
          any={text.importDetect}
          value={form.values}
          options={[['tokens', text.importTokens], ...hashes]}
          onChange={(values) => change({ values })}
        />
        <SelectField
          label={text.keysEnvironment}
          help={text.importDefault}
          value={form.environment}
          options={pairs(workspace.environments.map(({ name }) => name))}
          onChange={(environment) => change({ environment })}
        />
        <EncodingField
          value={form.encoding}
          more={['cp850']}
          onChange={(encoding) => change({ encoding })}
        />
      </div>
      {(lacksKeyColumn || form.keyColumn) && (
        <TextField {...field} name="keyColumn" label={text.importKeyColumn} />
      )}
      <TextField
        {...field}
        name="scopes"
        label={text.keysScopes}
        help={text.importDefault}
        maxLength={8000}
        optional
      />
      <div>
        {box('all')}
        {form.all && workspace.emptyScopes === 'all' && (
          <p className="banner warn">{text.importFullAccess}</p>
        )}
        {box('customers')}
        {box('skipExisting')}
      </div>
      <details>
        <summary>{text.importMore}</summary>
        <section className="stack close">
          <NumberField
            {...field}
            name="unitsPerDollar"
            placeholder="100"
            label={text.importUnits}
          />
          {box('hashSkipsPrefix')}
          <Reason {...field} />
        </section>
      </details>
    </div>
  );
}
