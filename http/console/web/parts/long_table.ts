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
  const height = table.offsetHeight;
  // It is hidden, for example in a closed <details>.
  if (!height) return;
  setWidths(table, widthsOf(table.rows[0]));
  table.style.setProperty('--row', `${height / table.rows.length}px`);
  table.setAttribute('data-long', '');
}

// When a row that needs a wider column comes into view, all rows take its widths.
function makeRoom({ target, currentTarget, skipped }: Event & { skipped?: boolean }): void {
  const table = currentTarget as HTMLTableElement;
  const head = table.rows[0];
  // The cards of a phone have no columns.
  if (skipped || getComputedStyle(head).display !== 'grid') return;
  const [needed, given] = [target as HTMLTableRowElement, head].map(widthsOf);
  if (needed.length === given.length && needed.some((one, at) => one > given[at] + 1)) {
    setWidths(table, needed);
  }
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
    addEventListener('resize', fit);
    table.addEventListener('contentvisibilityautostatechange', makeRoom, true);
    return () => {
      removeEventListener('resize', fit);
      table.removeAttribute('data-long');
    };
  }, [isLong, columns]);
  return ref;
}
