// The statements of all customers for one period, and of one customer for all periods.

import { useMemo, useState, type ReactElement } from 'react';
import { changesSent, Problem, query } from '../api';
import { customerName, customerPath } from '../customers/record';
import { usePreview } from '../data/preview';
import { daysAgo, isDay } from '../days';
import { Export } from '../parts/export';
import { FilterBar, FilterSelect } from '../parts/filter_bar';
import { Icon } from '../parts/icons';
import type { WorkspaceProperties } from '../parts/in_workspace';
import { More } from '../parts/more';
import { SearchField } from '../parts/search';
import { Table, type Column } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { useRefresh } from '../reading';
import { address, useFilter } from '../routes';
import type { StatementList } from '../schema';
import { hasWords } from '../search';
import { useSorted, type Sorting } from '../sorting';
import { useShared } from '../store';
import { text } from '../text';
import { language, list } from '../text/formats';
import type { Key, Statement, Workspace } from '../types';
import { Details, exportedColumns, owedIn, owedTexts, plansOf, statementColumns } from './columns';

// Meters have different prices, so the sum of their units is only good for sorting.
const orders = {
  amount: (one: Statement) => owedIn([one]).reduce((sum, [, units]) => sum + units, 0),
  cost: (one: Statement) => one.cost,
  name: customerName,
};

// Unlike useReading, it doesn't fetch megabytes again whenever the tab comes back.
function useStatements(path: string | null, latestEnd = Infinity) {
  const { body, problem, busy, again } = usePreview<StatementList>(path);
  const isEarly = Date.parse(body?.endedUntil ?? '') < latestEnd;
  const items = body?.items && body.items.length === body.count && !isEarly ? body.items : null;
  const detail = isEarly ? text.statementsEarly : text.answerCutOff;
  const partial = busy || items ? null : new Problem(200, { detail });
  return { items, problem: problem ?? partial, busy, again };
}

const startOfMonth = (time: Date, monthsLater: number): Date =>
  new Date(Date.UTC(time.getUTCFullYear(), time.getUTCMonth() + monthsLater));

// A month such as 2026-11 selects the final statements that ended in it, so each is in just one.
function selectionOf(period: string): [search: string, latestEnd: number] {
  if (!/^\d{4}-(0[1-9]|1[0-2])$/.test(period)) return [query({ period }), Infinity];
  const start = new Date(period);
  return [query({ endedAfter: start.toISOString() }), startOfMonth(start, 1).getTime()];
}

// The months that have ended since then, newest first.
function monthsSince(time: string): [string, string][] {
  const style = { month: 'long', year: 'numeric', timeZone: 'UTC' } as const;
  const monthOf = (date: Date): number => date.getUTCFullYear() * 12 + date.getUTCMonth();
  const now = new Date();
  return Array.from({ length: monthOf(now) - monthOf(new Date(time)) }, (_, index) => {
    const start = startOfMonth(now, -1 - index);
    const name = start.toLocaleDateString(language, style);
    return [start.toISOString().slice(0, 7), text.statementsEndedIn(name)];
  });
}

export function Statements({ workspace }: WorkspaceProperties): ReactElement {
  const [{ period }, change] = useFilter({ period: 'last' });
  const [q, setQ] = useState('');
  const [search, latestEnd] = selectionOf(period);
  const path = `workspaces/${workspace.slug}/statements${search}`;
  const { items, problem, busy, again } = useStatements(path, latestEnd);
  const matches = (one: Statement): boolean =>
    Date.parse(one.until) <= latestEnd && hasWords(q, [one.name, one.owner, plansOf(one)]);
  const matching = useMemo(() => (busy ? [] : (items ?? [])).filter(matches), [items, busy, q]);
  const [rows, sorting] = useSorted(matching, orders, '-amount');
  const owed = useMemo(() => list(owedTexts(matching)), [matching]);
  const unknown = rows.filter((one) => !one.lines).length;
  const open = rows.filter((one) => !one.final).length;
  return (
    <main className="customers" aria-busy={busy}>
      <a className="back" href={address('customers')}>
        <Icon name="left" />
        {text.screens.customers}
      </a>
      <header className="head">
        <Title>{text.screens.statements}</Title>
        <Download {...{ workspace, rows }} name={period} />
      </header>
      <p className="muted">
        {text.statementsHelp} {period === 'last' && text.statementsLastHelp}
      </p>
      <FilterBar>
        <SearchField label={text.statementsFind} value={q} onChange={setQ} delayed />
        <PeriodChoice
          since={workspace.createdAt}
          period={period}
          onChange={(next) => change({ period: next })}
        />
      </FilterBar>
      <Trouble problem={problem} again={again} />
      {!busy && items && rows.length === 0 && (
        <section className="empty">
          <h2>{q ? text.customersNoMatch : text.statementsEmpty}</h2>
          {period === 'last' && !items.length && <p>{text.statementsEmptyHelp}</p>}
        </section>
      )}
      {rows.length > 0 && (
        <p className="beneath" role="status">
          {text.statementsTotal(rows.length, owed)}{' '}
          {unknown > 0 && text.statementsUnknown(unknown)}{' '}
          {open > 0 && text.statementsOpen(open)}
        </p>
      )}
      {(busy || rows.length > 0) && (
        <StatementTable rows={busy ? null : rows} step={100} sorting={sorting} />
      )}
    </main>
  );
}

interface ChoiceProperties {
  since: string;
  period: string;
  onChange: (period: string) => void;
}

function PeriodChoice({ since, period, onChange }: ChoiceProperties): ReactElement {
  const hasDay: boolean = isDay(period);
  return (
    <>
      <FilterSelect
        label={text.keyPeriod}
        value={hasDay ? 'day' : period}
        options={[...Object.entries(text.statementPeriods), ...monthsSince(since)]}
        onChange={(next) => onChange(next === 'day' ? daysAgo(0) : next)}
      />
      {hasDay && (
        <input
          type="date"
          className="filter"
          aria-label={text.statementPeriods.day}
          defaultValue={period}
          onChange={({ target }) => isDay(target.value) && onChange(target.value)}
        />
      )}
    </>
  );
}

export function CustomerStatements(of: { workspace: Workspace; owner: string }): ReactElement {
  const { workspace, owner } = of;
  const path = `${customerPath(workspace.slug, owner)}/statements#${useShared(changesSent)}`;
  const { items, problem, busy, again } = useStatements(path);
  useRefresh(again, !busy && !problem, 15);
  return (
    <section aria-labelledby="statements" aria-busy={busy && !items}>
      <div className="head">
        <h2 id="statements">{text.screens.statements}</h2>
        <Download workspace={workspace} rows={items ?? []} name={owner} />
      </div>
      <Trouble problem={problem} again={again} />
      {items && <StatementTable rows={items} step={6} />}
    </section>
  );
}

// A customer's own route needs the owner. Without one, this searches the statements of the whole
// workspace, which can be large, so it waits to be asked.
export function ErasedStatements(of: { workspace: Workspace; item: Key }): ReactElement {
  const { workspace, item } = of;
  const [isAsked, setAsked] = useState(false);
  const path = isAsked ? `workspaces/${workspace.slug}/statements` : null;
  const ended = useStatements(path && path + query({ endedAfter: item.customerSince }));
  const newest = useStatements(path && `${path}?period=${item.closedAt ? 'last' : 'current'}`);
  const all = ended.items && newest.items && [...ended.items, ...newest.items];
  const own = all?.filter((one) => one.customer === item.id);
  const rows = own ? [...new Map(own.map((one) => [one.id, one])).values()].reverse() : null;
  const { problem, again } = ended.problem ? ended : newest;
  return (
    <section aria-labelledby="statements" aria-busy={isAsked && !rows && !problem}>
      <div className="head">
        <h2 id="statements">{text.screens.statements}</h2>
        <Download workspace={workspace} rows={rows ?? []} name={item.id} />
      </div>
      <Trouble problem={problem} again={again} />
      {!isAsked && (
        <button type="button" onClick={() => setAsked(true)}>
          {text.statementsShow}
        </button>
      )}
      {isAsked && !problem && <StatementTable rows={rows} step={6} />}
    </section>
  );
}

function Download(of: { workspace: Workspace; rows: Statement[]; name: string }): ReactElement {
  const { workspace, rows, name } = of;
  const meters = new Set([workspace, ...rows].flatMap((one) => Object.keys(one.meters ?? {})));
  const environments = workspace.environments.map((one) => one.name);
  const columns = exportedColumns(environments, [...meters].sort());
  return (
    <div className="row end">
      {rows.length > 0 && (
        <Export name={`statements-${workspace.slug}-${name}`} {...{ rows, columns }} />
      )}
    </div>
  );
}

function Name({ of }: { of: Statement }): ReactElement {
  return (
    <>
      <a href={address('customers', of.customer)}>{customerName(of)}</a>
      {of.name && of.name !== of.owner && <p className="muted small">{of.owner}</p>}
    </>
  );
}

interface TableProperties {
  rows: Statement[] | null;
  step: number;
  // Set for the statements of several customers.
  sorting?: Sorting;
}

function StatementTable({ rows, step, sorting }: TableProperties): ReactElement {
  const [shown, setShown] = useState(step);
  const [open, setOpen] = useState('');
  const name: Column<Statement> = [text.customerOne, 'wide', (one) => <Name of={one} />, 'name'];
  return (
    <>
      <Table
        caption={text.screens.statements}
        items={rows && rows.slice(0, shown)}
        keyOf={({ id }) => id}
        mark={({ id }) => [id === open]}
        columns={[sorting && name, ...statementColumns(open, setOpen)]}
        below={(one) => one.id === open && <Details of={one} />}
        sorting={sorting}
      />
      <p className="muted small beneath">{text.statement.formula}</p>
      <More of={{ isWhole: rows && shown >= rows.length, more: () => setShown(shown + step) }} />
    </>
  );
}
