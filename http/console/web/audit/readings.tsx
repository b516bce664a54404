// Audit: who read the history, and what they looked for.

import type { ReactElement } from 'react';
import { query as toQuery } from '../api';
import { rangeOf, timesOf } from '../days';
import { usePages } from '../pages';
import { DateRange } from '../parts/date_range';
import { Export } from '../parts/export';
import { FilterBar } from '../parts/filter_bar';
import { More } from '../parts/more';
import { KeyLink } from '../parts/subject';
import { Table } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { Who } from '../parts/who';
import { When } from '../parts/words';
import { useFilter, type ScreenProperties } from '../routes';
import { text } from '../text';
import { fill, number } from '../text/formats';
import type { LedgerEvent } from '../types';
import { eventColumns } from './event_columns';
import { readFilter } from './read_filter';

function textIn(event: LedgerEvent, name: string): string {
  const value = event.data[name];
  return typeof value === 'string' ? value : '';
}

function What({ event }: { event: LedgerEvent }): ReactElement {
  const [id, route] = [textIn(event, 'keyId'), textIn(event, 'route')];
  return <>{fill(text.auditRoutes[route] ?? route, { key: id && <KeyLink id={id} /> })}</>;
}

export function Readings({ query }: ScreenProperties): ReactElement {
  const days = rangeOf(query);
  const [, change] = useFilter(days);
  const path = `events${toQuery({ order: 'newest', type: 'HistoryRead', ...timesOf(days) })}`;
  const found = usePages<LedgerEvent>(path, 50);
  return (
    <main>
      <header className="head spread">
        <Title>{text.screens.readings}</Title>
        <Export name="readings" rows={path} columns={eventColumns} />
      </header>
      <FilterBar>
        <DateRange value={days} onChange={change} />
      </FilterBar>
      <section className="answer" aria-label={text.screens.readings} aria-busy={found.busy}>
        <Trouble problem={found.problem} again={found.again} />
        {found.isWhole && !found.items.length && <p className="empty">{text.auditNobodyRead}</p>}
        {found.items.length > 0 && (
          <Table
            caption={text.screens.readings}
            items={found.items}
            keyOf={(event) => event.seq}
            mark={() => []}
            columns={[
              [text.auditReader, 'c2 wide', (event) => <Who actor={event.actor} />],
              [text.auditWhat, 'wraps', (event) => <What event={event} />],
              [text.auditFilter, 'wraps', (event) => readFilter(textIn(event, 'filter'))],
              [text.screens.events, 'named', (event) => number(Number(event.data.events))],
              [text.auditLast, 'c3 fit', (event) => <When at={textIn(event, 'last')} />],
            ]}
          />
        )}
        <More of={found} />
        <p className="muted small note">{text.auditRecorded}</p>
      </section>
    </main>
  );
}
