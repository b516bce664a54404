// A browser lays out a whole table again for each new row. So a long table keeps the widths that
// its columns have, and becomes a list of independent rows (`[data-long]` in lists.css). All rows
// stay in the document, but only those near the screen are laid out.

import { useEffect, useMemo, useRef, type RefObject } from 'react';

const shortRowsMax = 100;

const widthsOf = ({ cells }: HTMLTableRowElement): number[] =>
  [...cells].map((cell) => cell.getBoundingClientRect().width);

function setWidths({ style }: HTMLTableElement, widths: number[]): void {
  style.setProperty('--columns', widths.map((one) => `minmax(min-content, ${one}px)`).join(' '));
  style.setProperty('--width', `${widths.reduce((sum, one) => sum + one)}px`);
}

function keepWidths(table: HTMLTableElement): void {
  table.removeAttribute('data-long');
  // Without it, the browser forgets the heights that the groups of rows had at another width.
  table.style.removeProperty('--row');
  const height = table.offsetHeight;
  // It is hidden, for example in a closed <details>.
  if (!height) return;
  setWidths(table, widthsOf(table.rows[0]));
  table.style.setProperty('--row', `${height / table.rows.length}px`);
  table.setAttribute('data-long', '');
}

// If one of the rows needs a wider column, all rows take its widths.
function makeRoom(table: HTMLTableElement, rows: HTMLTableRowElement[]): void {
  const head = table.rows[0];
  // The cards of a phone have no columns.
  if (getComputedStyle(head).display !== 'grid') return;
  let given = widthsOf(head);
  for (const row of rows) {
    const { cells } = row;
    const fits = (width: number, at: number): boolean => cells[at].offsetWidth <= width + 1;
    if (cells.length !== given.length || given.every(fits)) continue;
    setWidths(table, widthsOf(row));
    given = widthsOf(head);
  }
}

// Rows come into view by the dozen, and are measured together before the next frame.
function watchRows(table: HTMLTableElement, signal: AbortSignal): void {
  const shown: HTMLTableRowElement[] = [];
  const note = ({ target, skipped }: Event & { skipped?: boolean }): void => {
    if (skipped || !(target instanceof HTMLTableRowElement) || shown.push(target) > 1) return;
    requestAnimationFrame(() => signal.aborted || makeRoom(table, shown.splice(0)));
  };
  table.addEventListener('contentvisibilityautostatechange', note, { capture: true, signal });
}

export function useLongTable(rows: number, columns: number): RefObject<HTMLTableElement> {
  const ref = useRef<HTMLTableElement>(null);
  const isLong = rows > shortRowsMax;
  // Measuring before the new rows arrive saves laying them out twice.
  useMemo(() => {
    if (isLong && ref.current?.rows.length === shortRowsMax + 1) keepWidths(ref.current);
  }, [isLong]);
  useEffect(() => {
    const table = ref.current;
    if (!table || !isLong) return undefined;
    let width = table.hasAttribute('data-long') ? innerWidth : 0;
    // Phones change their height while they scroll.
    const fit = (): void => {
      if (width !== innerWidth) keepWidths(table);
      width = innerWidth;
    };
    fit();
    const stop = new AbortController();
    addEventListener('resize', fit, { signal: stop.signal });
    watchRows(table, stop.signal);
    return () => {
      stop.abort();
      table.removeAttribute('data-long');
    };
  }, [isLong, columns]);
  return ref;
}
