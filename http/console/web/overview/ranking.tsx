// All customers, owners or keys, ranked by their usage in a range of days.

import type { ReactElement } from 'react';
import { query } from '../api';
import { isDay, rangeOf } from '../days';
import { usePages } from '../pages';
import { DateRange } from '../parts/date_range';
import { Export } from '../parts/export';
import { FilterBar, FilterSelect } from '../parts/filter_bar';
import { Icon } from '../parts/icons';
import type { WorkspaceProperties } from '../parts/in_workspace';
import { More } from '../parts/more';
import { Segments } from '../parts/segments';
import { Table, type Column } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { useReading } from '../reading';
import { address, useFilter } from '../routes';
import type { RankedUsage, UsageRanking } from '../schema';
import { text } from '../text';
import { number } from '../text/formats';
import { RankedName, subjectOf } from './ranked_name';
import { exportedColumns, measureOf, wholeRanking, type Question } from './ranking_export';
import { percent, type Measure, type Subject } from './usage';

const subjects: Subject[] = ['account', 'owner', 'key'];
const step = 100;

export function Ranking({ workspace }: WorkspaceProperties): ReactElement {
  const { slug, environments } = workspace;
  const [filter, change] = useFilter({ by: '', order: '', environment: '', from: '', to: '' });
  const { environment, from } = filter;
  const by = subjects.find((one) => one === filter.by) ?? 'account';
  const order = /^-?(allowed|denied|cost)$/.test(filter.order) ? filter.order : '-allowed';
  const to = isDay(filter.to) ? filter.to : new Date().toISOString().slice(0, 10);
  const days = rangeOf(new URLSearchParams({ from, to }));
  const question: Question = { by, order, environment, since: days.from, until: days.to };
  return (
    <main className="ranking">
      <a className="back" href={address('overview')}>
        <Icon name="left" />
        {text.screens.overview}
      </a>
      <header className="head">
        <Title>{text.rankingTitle}</Title>
        <div className="row end">
          <Export
            name={`usage-${slug}-by-${by}`}
            rows={(stop) => wholeRanking(slug, question, stop)}
            columns={exportedColumns(question)}
          />
        </div>
      </header>
      <FilterBar>
        <Segments
          legend={text.rankingBy}
          hidden
          value={by}
          options={subjects.map((value) => ({ value, label: text.rankingSubjects[value] }))}
          onChange={(next) => change({ by: next })}
        />
        <FilterSelect
          label={text.rankingEnvironment}
          any={text.rankingEnvironments}
          value={environment}
          options={environments.map(({ name }) => [name, name])}
          onChange={(next) => change({ environment: next })}
        />
        <DateRange value={days} onChange={change} utc />
      </FilterBar>
      <Rows
        key={query({ ...question, order: '' })}
        workspace={slug}
        question={question}
        onOrder={(next) => change({ order: next })}
      />
    </main>
  );
}

interface RowsProperties {
  workspace: string;
  question: Question;
  onOrder: (order: string) => void;
}

function Rows({ workspace, question, onOrder }: RowsProperties): ReactElement {
  const { by, order } = question;
  const path = `workspaces/${workspace}/usage:rank${query({ ...question, previous: 'true' })}`;
  const found = usePages<RankedUsage>(path, step);
  // This is the path of the first page, so both share one request.
  const sums = useReading<UsageRanking>(`${path}&limit=${step}`);
  const all = sums.body;
  // A row can move to the next page while the usage grows.
  const rows = [...new Map(found.items.map((row) => [subjectOf(row, by), row])).values()];
  const again = (): void => [found, sums].forEach((one) => one.again());
  if (found.problem) return <Trouble problem={found.problem} again={again} />;
  if (found.isWhole && rows.length === 0) {
    return (
      <section className="empty">
        <h2>{text.rankingEmpty}</h2>
      </section>
    );
  }
  return (
    <>
      <p className="muted note" role="status">
        {all && text.rankingSums(all.allowed, all.denied, all.cost)}
      </p>
      <Table
        caption={text.rankingTitle}
        items={found.isWhole === null ? null : rows}
        keyOf={(row) => subjectOf(row, by) ?? ''}
        mark={(_, place) => [place, all, workspace, order]}
        busy={!found.isCurrent || found.busy}
        columns={columnsOf(workspace, question, all)}
        sorting={{ order, onChange: onOrder }}
      />
      <More of={found}>{all && !found.isWhole && text.rankingShown(rows.length, all.rows)}</More>
    </>
  );
}

function columnsOf(workspace: string, { by, order }: Question, all: UsageRanking | null) {
  const measure = measureOf(order);
  const heads = { allowed: text.keyAllowed, denied: text.keyRefusedHead, cost: text.rankingCost };
  const total = all?.[measure] ?? 0;
  const columns: Column<RankedUsage>[] = [
    [<span className="muted">#</span>, 'c1 fit muted', (_, at) => number(at + 1)],
    [text.rankingSubjects[by], 'c2', (row) => <RankedName {...{ row, by, workspace, order }} />],
  ];
  for (const one of Object.keys(heads) as Measure[]) {
    columns.push([heads[one], 'named number', (row) => number(row[one]), `-${one}`]);
  }
  const about = (head: string): string => `${head} (${heads[measure].toLowerCase()})`;
  columns.push(
    [about(text.rankingShare), 'named number', (row) => percent(total && row[measure] / total)],
    [about(text.rankingBefore), 'named number', (row) => number(row.previous?.[measure] ?? 0)],
  );
  return columns;
}
