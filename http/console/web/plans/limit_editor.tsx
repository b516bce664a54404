// The editor of every quota: how many, of what, per which period, and what happens beyond that.
// It also edits rate limits on meters. limit_rows.ts decides how the API gets each of them.

import { useState, type ReactElement } from 'react';
import type { Field } from '../form';
import { NumberField, TextField } from '../parts/fields';
import { Fold } from '../parts/fold';
import { Picks } from '../parts/picks';
import { SelectField } from '../parts/select';
import { takesAnchor } from '../screens/limit_form';
import { anchorText, weekdays } from '../screens/quota';
import { text } from '../text';
import { capital, number, readNumber } from '../text/formats';
import { systemWorkspace } from '../workspaces';
import { metersOf } from './known_plans';
import { asInPlan, inForce, isLimit, isRate, namesOf, newRow, overdraftUnits } from './limit_rows';
import type { LimitRow } from './limit_rows';

// TypeScript 4.8 doesn't know this function yet.
declare const Intl: { supportedValuesOf: (kind: 'timeZone') => string[] };

interface Properties extends Field<{ rows: LimitRow[] }> {
  workspace: string;
  holder: 'key' | 'account' | 'customer' | 'plan';
  kind: 'quota' | 'rate';
}

// More rows than this are folded.
const unfoldedMax = 3;

export function LimitEditors({ form: { rows }, change, kind, ...of }: Properties): ReactElement {
  const names = namesOf(rows);
  const ofKind = rows.filter((row) => isRate(row) === (kind === 'rate'));
  // A customer's empty row for the plain quota is offered only until their plan has a quota.
  const hasPlanned = ofKind.some((row) => row.usual);
  const shown = ofKind.filter((row) => !hasPlanned || isLimit(row) || !row.isPlaced);
  // Only customers have meters and overage.
  const sells = of.holder === 'plan' || of.holder === 'customer';
  const add = (): void => {
    // A second quota most likely follows the calendar of the first.
    const like = shown[0]?.usual ?? shown[0];
    const isMonthly = kind === 'quota' && like?.window === 'month';
    const calendar = isMonthly ? { timeZone: like.timeZone, anchor: like.anchor } : {};
    const meter = metersOf(of.workspace)[0] ?? 'cost';
    const parts = kind === 'rate' ? { meter: 'checks', window: '1m' } : { meter, window: 'month' };
    const row = { ...newRow({ kind, ...parts }), ...calendar };
    change({ rows: [...rows, { ...row, isException: of.holder === 'customer' }] });
  };
  const folds = shown.filter((row) => row.isPlaced).length > unfoldedMax;
  const editors = shown.map((row) => {
    const name = names[rows.indexOf(row)];
    const replace = (...next: LimitRow[]): void =>
      change({ rows: rows.flatMap((one) => (one === row ? next : [one])) });
    const isTaken = !!name && names.indexOf(name) !== names.lastIndexOf(name);
    const editor = <Editor key={row.id} {...of} {...{ row, name, isTaken, sells, replace }} />;
    if (!folds || !row.isPlaced || !row.name) return editor;
    const opens = of.problem?.fields.some(isAt(`/namedLimits/${name}/`));
    return (
      <Fold key={row.id} title={name} opens={opens}>
        {editor}
      </Fold>
    );
  });
  return (
    <div className="limits">
      {editors}
      {sells && (
        <button type="button" onClick={add}>
          {text.limitAdd[kind]}
        </button>
      )}
      {kind === 'quota' && (
        <datalist id="zones">
          {Intl.supportedValuesOf('timeZone').map((zone) => (
            <option key={zone} value={zone} />
          ))}
        </datalist>
      )}
    </div>
  );
}

const isAt = (place: string) => (fault: { pointer: string }) => fault.pointer.startsWith(place);

interface RowProperties extends Pick<Properties, 'workspace' | 'problem'> {
  row: LimitRow;
  // As it is sent. Empty for the plain quota.
  name: string;
  isTaken: boolean;
  sells: boolean;
  // With no row, it removes this one.
  replace: (...rows: LimitRow[]) => void;
}

// What the fields of one row share.
function fieldsOf({ row, name, problem, replace }: RowProperties) {
  const change = (part: Partial<LimitRow>): void => replace({ ...row, ...part });
  const place = name ? `/namedLimits/${name}` : '/quota';
  return {
    change,
    place,
    typed: (part: 'limit' | 'overage' | 'timeZone' | 'anchor' | 'overdraft') => ({
      ...{ form: row, change, problem, name: part },
      pointer: `${place}/${part}`,
      placeholder: row.usual?.[part],
    }),
  };
}

const asPlanned = (words: string): string => `${words} (${text.quotaAsPlan})`;

function Editor(of: RowProperties): ReactElement {
  const { row, name, sells, replace } = of;
  const { usual } = row;
  const { change, typed } = fieldsOf(of);
  const meter = inForce(row, 'meter');
  const meters = new Set(['cost', 'checks', ...metersOf(of.workspace), meter]);
  const planned = readNumber(usual?.limit ?? '');
  const isOpen = isLimit(row) || !row.isPlaced;
  const title = isRate(row) ? text.keyRateLimit : text.keyQuota;
  return (
    <fieldset className="limit-editor">
      <legend>{row.isPlaced && row.name ? `${title}: ${name}` : title}</legend>
      <div className="fields">
        <NumberField
          {...typed('limit')}
          label={text.limitSize}
          required={!!row.beyond && !usual && !row.isPlaced}
          placeholder={planned === undefined ? text.newKeyNoLimit : asPlanned(number(planned))}
        />
        {isOpen && sells && (
          <SelectField
            label={text.limitMeter}
            value={meter}
            options={[...meters].map((one) => [one, meterText(one)])}
            disabled={!!usual}
            help={usual || meter !== 'cost' ? undefined : text.limitCostHelp}
            onChange={(next) => change({ meter: next })}
          />
        )}
        {isOpen && <Period {...of} />}
        {isOpen && sells && (isRate(row) ? <Counted {...of} /> : <Beyond {...of} />)}
      </div>
      {isOpen && (
        <div className="limit-more">
          <Advanced {...of} />
          {sells && (
            <button
              type="button"
              className="quiet"
              onClick={() => (usual ? replace({ ...asInPlan(usual), id: row.id }) : replace())}
            >
              {usual ? text.limitReset : text.teamRemove}
            </button>
          )}
        </div>
      )}
    </fieldset>
  );
}

const meterText = (meter: string): string =>
  meter === 'cost' || meter === 'checks' ? text.limitMeters[meter] : meter;

const isCalendar = (window: string): boolean => window === 'day' || takesAnchor(window);

function Period(of: RowProperties): ReactElement {
  const { row } = of;
  const [held] = useState(row.window);
  const offered = isRate(row) ? '1s 1m 1h 1d' : '1h day week month year never';
  const nameOf = (window: string): string => text.quotaPer(window === 'never' ? '' : window);
  // A customer's plain quota needs no window.
  const unset = row.usual ? asPlanned(nameOf(row.usual.window)) : text.quotaPerBillingMonth;
  const choose = (window: string): void => {
    const timeZone = !window || isCalendar(window) ? row.timeZone : '';
    fieldsOf(of).change({ window, timeZone, anchor: '' });
  };
  return (
    <SelectField
      label={text.keyPeriod}
      value={row.window}
      any={row.usual || !held || !row.window ? unset : undefined}
      options={[...new Set([...offered.split(' '), held || '1h'])].map((one) => [one, nameOf(one)])}
      onChange={choose}
    />
  );
}

function Beyond(of: RowProperties): ReactElement {
  const { beyond, usual } = of.row;
  const { change, typed } = fieldsOf(of);
  const { deny, some, unlimited } = text.limitBeyond;
  const planned = usual?.beyond || 'deny';
  const unset = planned === 'some' ? capital(text.quotaOverage(Number(usual?.overage))) : undefined;
  // Without an overage to override, denying is the default and needs no exception.
  const options = Object.entries({
    ...((planned !== 'deny' || beyond === 'deny') && { deny }),
    ...{ some, unlimited },
  });
  return (
    <>
      <SelectField
        label={text.limitThen}
        value={beyond}
        any={usual ? asPlanned(unset ?? text.limitBeyond[planned]) : deny}
        options={options}
        help={(beyond || planned) === 'deny' ? undefined : text.limitOverageHelp}
        onChange={(next) => change({ beyond: next as LimitRow['beyond'] })}
      />
      {beyond === 'some' && (
        <NumberField
          {...typed('overage')}
          label={text.limitCap}
          help={text.limitCapHelp}
          required
        />
      )}
    </>
  );
}

function Counted(of: RowProperties): ReactElement {
  const { per, usual } = of.row;
  const planned = usual?.per || 'customer';
  return (
    <SelectField
      label={text.limitPer}
      value={per || planned}
      options={Object.entries(text.limitPers)}
      onChange={(next) => fieldsOf(of).change({ per: next === planned ? '' : next })}
    />
  );
}

const anchors: Record<string, string[] | undefined> = {
  week: weekdays,
  month: Array.from({ length: 31 }, (_, index) => String(index + 1)),
};

function Advanced(of: RowProperties): ReactElement | null {
  const { row, name, isTaken, problem } = of;
  const { change, place, typed } = fieldsOf(of);
  const isQuota = !isRate(row);
  const window = inForce(row, 'window');
  const starts = anchors[window];
  const parts = ['timeZone', 'anchor', 'overdraft', 'except'];
  const isWrong = parts.some((part) => problem?.fields.some(isAt(`${place}/${part}`)));
  const inherits = row.usual && !row.window;
  const others = metersOf(of.workspace).filter((one) => one !== inForce(row, 'meter'));
  if (!isQuota && row.isPlaced && others.length === 0) return null;
  return (
    <Fold title={text.advancedTitle} opens={isWrong}>
      <div className="fields">
        {isQuota && starts && (
          <SelectField
            label={text.quotaStarts}
            value={row.anchor}
            any={inherits ? capital(text.quotaAsPlan) : anchorText(window, starts[0])}
            options={starts
              .filter((one, index) => index || inherits || one === row.anchor)
              .map((one) => [one, anchorText(window, one)])}
            help={text.quotaStartsHelp}
            onChange={(anchor) => change({ anchor })}
          />
        )}
        {isQuota && window === 'year' && (
          <TextField {...typed('anchor')} label={text.quotaStarts} help={text.quotaYearHelp} />
        )}
        {isQuota && isCalendar(window) && (
          <TextField
            {...typed('timeZone')}
            label={text.quotaZone}
            placeholder={row.usual?.timeZone || 'UTC'}
            help={text.quotaZoneHelp}
            list="zones"
          />
        )}
        {isQuota && of.workspace !== systemWorkspace && (
          <TextField
            {...typed('overdraft')}
            label={text.overdraft}
            invalid={row.overdraft && overdraftUnits(row) === undefined ? text.overdraftForm : ''}
            help={text.overdraftHelp}
          />
        )}
        {!isQuota && (
          <Picks
            legend={text.limitExcept}
            names={others}
            chosen={row.except ?? row.usual?.except ?? []}
            onChoose={(except) => change({ except })}
          />
        )}
        {!row.isPlaced && (
          <TextField
            {...{ form: row, change }}
            name="name"
            label={text.limitName}
            placeholder={name}
            invalid={isTaken ? text.namedTaken : ''}
            help={text.limitNameHelp}
            optional
          />
        )}
      </div>
    </Fold>
  );
}
