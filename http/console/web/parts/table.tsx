// The console's table. It adds sorting and a selection to the layout that the portal uses too.

import type { MouseEvent, ReactElement } from 'react';
import type { Sorting } from '../sorting';
import { useLongTable } from './long_table';
import { onTableKey, useBoxes, type Selectable } from './table_boxes';
import { headingOf, SortMenu } from './table_head';
import { TableLayout, type Column, type TableProperties } from './table_layout';

export type { Column };

interface Properties<Item> extends TableProperties<Item>, Selectable<Item> {
  sorting?: Sorting;
}

// The whole row stands for its opener or its link, except while text or rows are being selected.
function openRow({ target, currentTarget, ctrlKey, metaKey, shiftKey }: MouseEvent): void {
  const clicked = target as Element;
  if (ctrlKey || metaKey || shiftKey || String(getSelection())) return;
  if (clicked.closest('a, button, input, select, label, dialog, .box, .opened')) return;
  if (currentTarget.closest('table')?.querySelector('.box :checked')) return;
  const find = (what: string) => clicked.closest('tr')?.querySelector<HTMLElement>(what);
  (find('[aria-expanded]') ?? find('th > a'))?.click();
}

export function Table<Item>(properties: Properties<Item>): ReactElement {
  const { mark, sorting, selection, canSelect } = properties;
  const columns = [useBoxes(properties), ...properties.columns].filter(
    (one): one is Column<Item> => one !== undefined,
  );
  const table = useLongTable(properties.items?.length ?? 0, columns.length);
  return (
    <>
      {sorting && <SortMenu {...{ columns, sorting }} />}
      <TableLayout
        {...properties}
        {...{ columns, table }}
        heading={(column) => headingOf(column, sorting)}
        mark={mark && ((item, at) => [...mark(item, at), selection?.has(item), canSelect?.(item)])}
        onClick={openRow}
        onKeyDown={selection && ((event) => onTableKey(event, selection))}
      />
    </>
  );
}
