// The columns of statements, on the screen and in their export.

import type { ReactElement } from 'react';
import type { CsvColumn } from '../csv';
import { Facts } from '../parts/facts';
import { Icon } from '../parts/icons';
import type { Column } from '../parts/table';
import { TableLayout } from '../parts/table_layout';
import type { StatementLine, StatementPlan } from '../schema';
import { text } from '../text';
import { capital, dayRange, exact, number } from '../text/formats';
import type { Statement } from '../types';

const parts = ['fromPlan', 'fromCredits', 'overage'] as const;
type Part = (typeof parts)[number];

type Split = Record<'cost' | Part, number>;
type Line = Split & { adjustment: boolean };

const sumOf = (lines: Split[], part: keyof Split): number =>
  lines.reduce((sum, line) => sum + line[part], 0);

const linesOn = ({ meterLines = [] }: Statement, meter: string) =>
  meterLines.filter((line) => line.meter === meter);

// The lines of each meter. Those of `cost` are left out if only other meters have units.
function linesByMeter(of: Statement): [meter: string, lines: Line[]][] {
  const meters = Object.keys(of.meters ?? {});
  const hasCost = !!of.lines?.length || meters.length === 0;
  return [...(hasCost ? ['cost'] : []), ...meters].map((meter) => [
    meter,
    meter === 'cost' ? of.lines ?? [] : linesOn(of, meter),
  ]);
}

// What is owed on each meter: its overage, with the corrections to earlier periods. The plan's fee
// covers the included units, and credits were paid for in advance.
export function owedIn(statements: Statement[]): [meter: string, units: number][] {
  const owed = new Map<string, number>();
  for (const [meter, lines] of statements.flatMap(linesByMeter)) {
    owed.set(meter, (owed.get(meter) ?? 0) + sumOf(lines, 'overage'));
  }
  return [...owed].filter(([, units]) => units !== 0);
}

export const owedTexts = (statements: Statement[]): string[] =>
  owedIn(statements).map(([meter, units]) =>
    meter === 'cost' ? text.countUnits(units) : `${number(units)} ${meter}`,
  );

// A ledger below format 6 doesn't record how units were paid.
function Owed({ of }: { of: Statement }): ReactElement {
  const owed = owedTexts([of]);
  if (!of.lines) return <span className="muted">{text.statement.unknown}</span>;
  if (owed.length === 0) return <span className="muted">{text.statement.nothing}</span>;
  return (
    <div className="owed">
      {owed.map((one) => (
        <p key={one}>{one}</p>
      ))}
    </div>
  );
}

function Usage({ of }: { of: Statement }): ReactElement {
  const words = text.statementParts;
  const meters = linesByMeter(of).map(([meter, lines]) => {
    const own = lines.filter((line) => !line.adjustment);
    const late = of.lines ? sumOf(lines, 'cost') - sumOf(own, 'cost') : of.adjustments;
    const shown = of.lines ? parts.filter((one) => one !== 'fromCredits' || sumOf(own, one)) : [];
    const figures = [
      `${number(of.lines ? sumOf(own, 'cost') : of.cost)}\u00a0${words.cost}`,
      ...shown.map((part) => `${number(sumOf(own, part))}\u00a0${words[part]}`),
      ...(late ? [`${number(late)}\u00a0${words.late}`] : []),
    ];
    const name = meter === 'cost' ? text.quotaUnits : meter;
    return <p key={meter}>{`${of.meters ? `${name}: ` : ''}${figures.join(' · ')}`}</p>;
  });
  return <div>{meters}</div>;
}

// The server joins the plans beyond its limit of entries under `*`.
const planIn = ({ plan }: Pick<Statement, 'plan'>): string | null =>
  plan === '*' ? text.statement.others : plan;

// A change of the limit alone also begins an entry of `plans`.
export const plansOf = (of: Statement): string =>
  (of.plans?.length ? of.plans : [of])
    .map((one) => planIn(one) ?? '–')
    .filter((plan, at, all) => plan !== all[at - 1])
    .join(' → ');

const includedIn = ({ included }: Statement | StatementPlan): string =>
  included === null ? '–' : number(included);

export function statementColumns(open: string, onOpen: (id: string) => void): Column<Statement>[] {
  const period = ({ id, from, until, timeZone }: Statement): ReactElement => (
    <button
      type="button"
      className="quiet flush"
      aria-expanded={id === open}
      onClick={() => onOpen(id === open ? '' : id)}
    >
      {dayRange(from, until, timeZone)}
      <Icon name="down" />
    </button>
  );
  const words = text.statement;
  return [
    [text.keyPeriod, '', period],
    [text.planOne, 'named wide', plansOf],
    [words.usage, 'wide', (one) => <Usage of={one} />, '-cost'],
    [words.amount, 'named', (one) => <Owed of={one} />, '-amount'],
    [text.keysStatus, 'statement-state', (one) => <State of={one} />],
  ];
}

function State({ of: { final, gaps, status } }: { of: Statement }): ReactElement {
  const words = text.statement;
  return (
    <>
      <span className={final ? 'status active' : 'status expired'}>
        {final ? words.final : words.open}
      </span>
      {status && status !== 'active' && <p className="muted small">{words[status]}</p>}
      {gaps.length > 0 && <p className="error small">{words.gaps}</p>}
    </>
  );
}

export function Details({ of }: { of: Statement }): ReactElement {
  const words = text.statement;
  const { plans, lines, meterLines } = of;
  const sums = ['allowed', 'cost', 'adjustments', 'refunded', 'credits', 'excess'] as const;
  const figures: [string, number][] = sums.map((name) => [words[name], of[name]]);
  for (const [name, cost] of Object.entries(of.environments)) {
    figures.push([`${words.cost} (${name})`, cost]);
  }
  const gaps = of.gaps.map(({ from, until }) => `${exact(from)} – ${exact(until)}`);
  const place = ({ plan }: StatementLine): number =>
    (plans ?? []).findIndex((one) => one.plan === plan);
  return (
    <div className="statement">
      <Facts
        className="across"
        of={[
          ...figures.map(([name, value]): [string, string] => [name, number(value)]),
          [text.quotaZone, of.timeZone],
          of.included !== null && [text.namedSize, includedIn(of)],
          gaps.length > 0 && [words.gaps, gaps.join('; ')],
        ]}
      />
      {!lines && <p className="muted small beneath">{words.unsplit}</p>}
      {plans && plans.length > 1 && (
        <ByPlan
          caption={text.screens.plans}
          items={plans}
          columns={[
            [text.keyPeriod, '', ({ from, until }) => dayRange(from, until, of.timeZone)],
            [text.namedSize, 'named', includedIn],
            unitsColumn('cost'),
          ]}
        />
      )}
      {lines && lines.length > 0 && (
        <ByPlan
          caption={words.split}
          items={[...lines].sort((a, b) => +a.adjustment - +b.adjustment || place(a) - place(b))}
          columns={[
            [text.keysEnvironment, '', (one) => sourceOf(one, one.environment ?? words.direct)],
            ...(['cost', ...parts] as const).map(unitsColumn),
          ]}
        />
      )}
      {meterLines && (
        <ByPlan
          caption={text.metersTitle}
          items={meterLines}
          columns={[
            [text.meterOne, '', (one) => sourceOf(one, one.meter)],
            ...(['cost', ...parts] as const).map(unitsColumn),
          ]}
        />
      )}
    </div>
  );
}

function sourceOf({ adjustment }: { adjustment: boolean }, source: string): string {
  return adjustment ? `${text.statement.adjustments}: ${source}` : source;
}

function unitsColumn(name: 'cost' | Part): Column<Split> {
  return [text.statement[name === 'cost' ? 'used' : name], 'named', (one) => number(one[name])];
}

function ByPlan<Item extends Pick<Statement, 'plan'>>(of: {
  caption: string;
  items: Item[];
  columns: Column<Item>[];
}): ReactElement {
  const plan: Column<Item> = [text.planOne, '', (one) => planIn(one) ?? text.planNone];
  return <TableLayout {...of} keyOf={(_, at) => at} columns={[plan, ...of.columns]} />;
}

const plainColumns = [
  ...(['id', 'customer', 'owner', 'name', 'plan', 'from', 'until', 'timeZone'] as const),
  ...(['included', 'allowed', 'cost', 'credits', 'refunded', 'adjustments', 'excess'] as const),
];
type PlainName = (typeof plainColumns)[number] | Part | 'status';

// The same as in the CSV of `keyledger statements`.
export function exportedColumns(environments: string[], meters: string[]): CsvColumn<Statement>[] {
  const of = (sums: Record<string, number>, name: string): number =>
    Object.hasOwn(sums, name) ? sums[name] : 0;
  const plain = (name: PlainName): CsvColumn<Statement> => [name, (one) => one[name]];
  return [
    ...plainColumns.map(plain),
    ['gaps', (one) => one.gaps.length],
    ['final', (one) => one.final],
    ...environments.flatMap((name): CsvColumn<Statement>[] => [
      [`cost.${name}`, (one) => of(one.environments, name)],
      [`adjustments.${name}`, (one) => of(one.adjustmentsByEnvironment, name)],
    ]),
    ...[...parts, 'status' as const].map(plain),
    ...parts.map((part): CsvColumn<Statement> => [
      `adjustments${capital(part)}`,
      ({ lines }) => lines && sumOf(lines.filter((line) => line.adjustment), part),
    ]),
    ...meters.flatMap((meter) => [false, true].flatMap((late) => meterColumns(meter, late))),
  ];
}

function meterColumns(meter: string, late: boolean): CsvColumn<Statement>[] {
  return (['cost', ...parts] as const).map((part) => [
    `meters.${meter}.${late ? `adjustments${part === 'cost' ? '' : capital(part)}` : part}`,
    (one) => sumOf(linesOn(one, meter).filter((line) => line.adjustment === late), part),
  ]);
}
