// Audit: who read the history, and what they looked for.

import type { ReactElement } from 'react';
import { query as toQuery } from '../api';
import { endOf, startOf } from '../days';
import { usePages } from '../pages';
import { More } from '../parts/more';
import { KeyLink } from '../parts/subject';
import { Table } from '../parts/table';
import { Trouble } from '../parts/trouble';
import { Who } from '../parts/who';
import { When } from '../parts/words';
import * as text from '../text';
import { fill, number } from '../text/formats';
import type { LedgerEvent } from '../types';
import { asker, Range, rangeOf } from './changes';

function textIn(event: LedgerEvent, name: string): string {
  const value = event.data[name];
  return typeof value === 'string' ? value : '';
}

// The order is no filter. A long list of types may break behind each of them.
function filterOf(event: LedgerEvent): string {
  return textIn(event, 'filter')
    .replace(/(^|&)order=newest/, '')
    .replace(/^&/, '')
    .replace(/[,&]/g, '$&\u200b');
}

function What({ event }: { event: LedgerEvent }): ReactElement {
  const [id, route] = [textIn(event, 'keyId'), textIn(event, 'route')];
  return <>{fill(text.auditRoutes[route] ?? route, { key: id && <KeyLink id={id} /> })}</>;
}

export function Readings({ query }: { query: URLSearchParams }): ReactElement {
  const { from, to } = rangeOf(query);
  const found = usePages<LedgerEvent>(
    `events${toQuery({
      order: 'newest',
      type: 'HistoryRead',
      since: startOf(from),
      until: endOf(to),
    })}`,
    50,
  );
  return (
    <>
      <form className="question" onSubmit={asker('readings')} key={query.toString()}>
        <Range from={from} to={to} label={text.auditWhoRead} />
        <button className="primary">{text.auditShow}</button>
      </form>
      <section className="answer" aria-label={text.auditTabs.read} aria-busy={found.busy}>
        <Trouble problem={found.problem} again={found.again} />
        {found.isWhole && !found.items.length && <p className="empty">{text.auditNobodyRead}</p>}
        {found.items.length > 0 && (
          <Table
            caption={text.auditTabs.read}
            items={found.items}
            keyOf={(event) => event.seq}
            columns={[
              [text.auditReader, 'c2 wide', (event) => <Who actor={event.actor} />],
              [text.auditWhat, 'c2 wide', (event) => <What event={event} />],
              [text.auditFilter, 'wraps', (event) => <code>{filterOf(event)}</code>],
              [text.screens.events, 'named', (event) => number(Number(event.data.events))],
              [text.auditLast, 'c3 fit', (event) => <When at={textIn(event, 'last')} />],
            ]}
          />
        )}
        <More of={found} />
        <p className="muted small note">{text.auditRecorded}</p>
      </section>
    </>
  );
}
