// Edits the named limits of a plan, or the parts of them that a customer has of their own.

import type { ReactElement } from 'react';
import type { Field } from '../form';
import { numberFault, TextField } from '../parts/fields';
import { FormatNote } from '../parts/format_note';
import { Opener } from '../parts/icons';
import { SelectField } from '../parts/select';
import type { NamedLimitPatches, NamedLimits } from '../schema';
import { words } from '../screens/limit_form';
import { changesOf } from '../screens/metadata_patch';
import { text } from '../text';
import { capital, numberOrText } from '../text/formats';
import { workspaces } from '../workspaces';
import { usePlans } from './known_plans';

export const metersFormat = 6;

// An empty part has its default, or the plan's value. `saved` is the name that the server knows.
type Row = Record<string, string>;

// Each with its label, the only kind that has it, and an example.
const parts: [name: string, label: string, kind?: string, help?: string][] = [
  ['kind', text.namedKind],
  ['meter', text.meterOne],
  ['limit', text.namedSize],
  ['window', text.keyPeriod, '', '1s, 1m, 1h; day, week, month, year, never'],
  ['per', text.namedPer, 'rate'],
  ['except', text.namedExcept, 'rate'],
  ['overage', text.namedOverage, 'quota', '1000, unlimited'],
  ['overdraft', text.overdraft, 'quota'],
  ['timeZone', text.quotaZone, 'quota', 'Europe/Madrid'],
  ['anchor', text.quotaStarts, 'quota', 'monday, 17, 03-17'],
];

const isAmount = (part: string, value: string): boolean =>
  part === 'limit' || part === 'overdraft' || (part === 'overage' && value !== 'unlimited');

// An empty list is "-", since it differs from none.
const rowOf = (limit?: object | null): Row =>
  Object.fromEntries(Object.entries(limit ?? {}).map(([part, is]) => [part, `${is}` || '-']));

export const rowsOf = (own?: NamedLimitPatches, inForce?: NamedLimits): Row[] =>
  Object.keys({ ...inForce, ...own }).map((name) => ({ ...rowOf(own?.[name]), name, saved: name }));

function limitsIn(rows: Row[]): object {
  const limits = rows.flatMap((row) => {
    const stated = parts.flatMap(([part]): [string, unknown][] => {
      const value = row[part]?.trim();
      if (!value) return [];
      if (part === 'except') return [[part, value === '-' ? [] : words(value)]];
      return [[part, isAmount(part, value) || part === 'anchor' ? numberOrText(value) : value]];
    });
    return stated.length || !row.saved ? [[row.name, Object.fromEntries(stated)]] : [];
  });
  return Object.fromEntries(limits);
}

export const changedNamedLimits = (rows: Row[], old: Row[]): unknown =>
  changesOf(limitsIn(old), limitsIn(rows));

export const metersOf = (workspace: string): string[] =>
  Object.keys(workspaces.value?.find(({ slug }) => slug === workspace)?.meters ?? {});

// Whether a portal session should name the right `caps`, which older nodes refuse.
export const useHasCaps = (workspace: string): boolean =>
  usePlans(workspace).body?.items.some((one) => one.namedLimits) || metersOf(workspace).length > 0;

interface Properties extends Field<{ named: Row[] }> {
  workspace: string;
  // Those of the customer's plan.
  inherited?: NamedLimits;
}

export function NamedLimitFields(of: Properties): ReactElement {
  const { named } = of.form;
  const choices: Record<string, Row | undefined> = {
    kind: { rate: text.keyRateLimit, quota: text.keyQuota },
    meter: Object.fromEntries(['checks', 'cost', ...metersOf(of.workspace)].map((m) => [m, m])),
    per: { customer: text.customerOne, key: text.keysKey },
  };
  const fieldsOf = (row: Row, at: number): ReactElement => {
    const { name, saved } = row;
    const usual = rowOf(of.inherited?.[name]);
    const replace = (...rows: Row[]): void =>
      of.change({ named: named.flatMap((one) => (one === row ? rows : [one])) });
    const change = (part: Partial<Row>): void => replace({ ...row, ...(part as Row) });
    const pointer = `/namedLimits/${name}`;
    const isWrong = of.problem?.fields.some((one) => one.pointer.startsWith(pointer));
    const isTaken = named.some((one) => one !== row && one.name === name);
    return (
      <details key={saved || at} open={!saved || isWrong}>
        <Opener>{name || text.namedAdd}</Opener>
        <div className="fields">
          {!saved && (
            <TextField
              {...{ form: row, change }}
              name="name"
              label={text.keysName}
              invalid={isTaken ? text.namedTaken : ''}
              required
            />
          )}
          {parts.map(([part, label, kind, help]) => {
            const [value, options] = [row[part] ?? '', choices[part]];
            if (kind && !value && kind !== (row.kind || usual.kind)) return null;
            return options ? (
              <SelectField
                {...{ key: part, label, value }}
                any={usual[part] ? `(${options[usual[part]]})` : '–'}
                options={Object.entries(options)}
                onChange={(chosen) => change({ [part]: chosen })}
              />
            ) : (
              <TextField
                {...{ key: part, label, help, change, form: { [part]: value }, name: part }}
                problem={of.problem}
                pointer={`${pointer}/${part}`}
                placeholder={usual[part]}
                invalid={isAmount(part, value.trim()) ? numberFault(value.trim()) : ''}
              />
            );
          })}
        </div>
        <button
          type="button"
          className="beneath"
          onClick={() => (usual.kind ? replace({ name, saved: name }) : replace())}
        >
          {usual.kind ? capital(text.quotaAsPlan) : text.teamRemove}
        </button>
      </details>
    );
  };
  const add = (): void => of.change({ named: [...named, { name: '', kind: 'quota' }] });
  return (
    <fieldset>
      <legend>{text.namedTitle}</legend>
      {named.map(fieldsOf)}
      <button type="button" className="beneath" onClick={add}>
        {text.namedAdd}
      </button>
      {named.length > 0 && <FormatNote needs={metersFormat} />}
    </fieldset>
  );
}
