// The layout of a table, without any text of its own. On phones each row is a card: its cells are
// placed by the classes c1 to c3, and all others have a line of their own.

import { memo, useRef } from 'react';
import { assignGroups, type Place } from './row_groups';
import type { HTMLAttributes, Key, ReactElement, ReactNode, Ref } from 'react';

// A heading, the classes of the cells below it, and what is in them. With the class `named` the
// heading stands on the cards too. The first column that is headed by a text names the row.
export type Column<Item> = [
  head: ReactNode,
  classes: string,
  cell: (item: Item, index: number) => ReactNode,
  // The order after a click on the heading, which the next click reverses; or all possible orders.
  order?: string | string[],
];

export interface TableProperties<Item> {
  // For those who don't see the page.
  caption: string;
  columns: (Column<Item> | undefined)[];
  // null: not there yet.
  items: Item[] | null;
  keyOf: (item: Item, index: number) => Key;
  busy?: boolean;
  classOf?: (item: Item) => string | undefined;
  // What is opened below a row.
  below?: (item: Item) => ReactNode;
  // For tables that grow: everything besides its item that a row shows or its handlers use. The
  // row is then rendered again only if one of these has changed.
  mark?: (item: Item, index: number) => unknown[];
}

interface Properties<Item> extends TableProperties<Item> {
  table?: Ref<HTMLTableElement>;
  heading?: (column: Column<Item>) => HTMLAttributes<HTMLElement>;
  onKeyDown?: HTMLAttributes<HTMLElement>['onKeyDown'];
  onClick?: HTMLAttributes<HTMLElement>['onClick'];
}

export function TableLayout<Item>(properties: Properties<Item>): ReactElement {
  const { caption, busy, table, heading, onKeyDown, onClick } = properties;
  const columns = properties.columns.filter((one): one is Column<Item> => one !== undefined);
  const groups = useRows(properties, columns);
  return (
    <table ref={table} role="table" className="table" aria-busy={busy} onKeyDown={onKeyDown}>
      <caption className="unseen">{caption}</caption>
      <thead role="rowgroup">
        <tr role="row">
          {columns.map((column, index) => {
            const rest = { children: column[0], ...heading?.(column) };
            return typeof column[0] === 'string' ? (
              <th key={index} role="columnheader" scope="col" {...rest} />
            ) : (
              <td key={index} role="cell" {...rest} />
            );
          })}
        </tr>
      </thead>
      {[...groups].map(([group, rows]) => (
        <Body key={group} {...{ rows, onClick }} />
      ))}
      {!properties.items && <Skeleton columns={columns.length} />}
    </table>
  );
}

interface RowProperties<Item> {
  item: Item;
  index: number;
  columns: Column<Item>[];
  named: number;
  className?: string;
  below?: ReactNode;
  mark?: unknown[];
}

function TableRow<Item>(properties: RowProperties<Item>): ReactElement {
  const { item, index, columns, named, className, below } = properties;
  return (
    <>
      <tr role="row" className={className}>
        {columns.map(([head, classes, cell], at) => {
          const rest = {
            className: classes,
            'data-label': classes.includes('named') ? head : undefined,
            children: cell(item, index),
          };
          return at === named ? (
            <th key={at} role="rowheader" scope="row" {...rest} />
          ) : (
            <td key={at} role="cell" {...rest} />
          );
        })}
      </tr>
      {below && (
        <tr role="row" className="opened">
          <td role="cell" colSpan={columns.length}>
            {below}
          </td>
        </tr>
      )}
    </>
  );
}

interface BodyProperties {
  rows: ReactElement[];
  onClick?: HTMLAttributes<HTMLElement>['onClick'];
}

const Body = memo(
  ({ rows, onClick }: BodyProperties): ReactElement => {
    // The height to assume while a long table skips this group (lists.css).
    const containIntrinsicHeight = `auto calc(${rows.length} * var(--row))`;
    return (
      <tbody role="rowgroup" style={{ containIntrinsicHeight }} onClick={onClick}>
        {rows}
      </tbody>
    );
  },
  (old, { rows, onClick }) =>
    old.onClick === onClick &&
    old.rows.length === rows.length &&
    old.rows.every((row, at) => row === rows[at]),
);

type Row<Item> = ReactElement<RowProperties<Item>>;

// Returns the rows of each group. React skips an element that it has seen before, so a row keeps
// its element while its item and mark stay the same.
function useRows<Item>(
  table: TableProperties<Item>,
  columns: Column<Item>[],
): Map<number, Row<Item>[]> {
  const { keyOf, classOf, below } = table;
  const items = table.items ?? [];
  const last = useRef(new Map<string, Place & { row: Row<Item> }>());
  const named = columns.findIndex(([head]) => typeof head === 'string');
  const keys = items.map((item, index) => String(keyOf(item, index)));
  const known = keys.map((key) => last.current.get(key));
  const rowAt = (index: number): Row<Item> => {
    const [item, old] = [items[index], known[index]?.row];
    const mark = table.mark?.(item, index);
    if (old?.props.item === item && old.props.columns.length === columns.length) {
      if (mark?.every((one, at) => one === old.props.mark?.[at])) return old;
    }
    const row = { item, index, columns, named, mark, className: classOf?.(item) };
    return <TableRow key={keys[index]} {...row} below={below?.(item)} />;
  };
  const groups = new Map<number, Row<Item>[]>();
  last.current = new Map();
  for (const [index, group] of assignGroups(known).entries()) {
    const row = rowAt(index);
    last.current.set(keys[index], { row, index, group });
    if (!groups.has(group)) groups.set(group, []);
    groups.get(group)?.push(row);
  }
  return groups;
}

function Skeleton({ columns }: { columns: number }): ReactElement {
  return (
    <tbody role="rowgroup">
      {[1, 2, 3, 4, 5].map((row) => (
        <tr role="row" key={row}>
          {Array.from({ length: columns }, (_, column) => (
            <td role="cell" key={column}>
              {column > 0 && <span className="skeleton" />}
            </td>
          ))}
        </tr>
      ))}
    </tbody>
  );
}
