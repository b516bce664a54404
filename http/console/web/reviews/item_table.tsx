// The table of a review, and its keyboard shortcuts. These work only while a row has the focus.

import { useEffect, useState, type KeyboardEvent, type ReactElement } from 'react';
import { More } from '../parts/more';
import { Table } from '../parts/table';
import type { Selection } from '../selection';
import type { Sorting } from '../sorting';
import { text } from '../text';
import { fill } from '../text/formats';
import type { ReviewItem } from '../types';
import { itemColumns } from './item_columns';
import type { Circumstances, Decision } from './rules';

interface Choice {
  selection: Selection<ReviewItem>;
  canSelect: (item: ReviewItem) => boolean;
  // Applies to the row only if nothing is selected.
  propose: (decision: Decision, row?: ReviewItem) => void;
}

interface Properties {
  found: ReviewItem[];
  given: Circumstances;
  sorting: Sorting;
  choice?: Choice;
  // Where to go on after a decision.
  focus?: { on?: ReviewItem };
}

const step = 50;
const keyNames = { move: '↑ ↓', space: text.reviewSpace, all: 'A', keep: 'K', revoke: 'R' };
const keyCaps = Object.fromEntries(
  Object.entries(keyNames).map(([name, cap]) => [name, <kbd>{cap}</kbd>]),
);

function onKey(
  event: KeyboardEvent,
  found: ReviewItem[],
  { selection, canSelect, propose }: Choice,
  goTo: (row?: ReviewItem) => void,
): void {
  const id = (event.target as Element).closest('tr')?.querySelector('input')?.value;
  if (!id || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
  const open = found.filter(canSelect);
  const at = open.findIndex(({ keyId }) => keyId === id);
  const action = {
    // The table itself moves only as far as its last row.
    arrowdown: () => goTo(open[at + 1]),
    a: () => selection.set(open, !open.every(selection.has)),
    // A key that is held down must not approve one row after another.
    k: () => event.repeat || propose('keep', open[at]),
    r: () => propose('revoke', open[at]),
  }[event.key.toLowerCase()];
  if (!action) return;
  event.preventDefault();
  action();
}

// The next step when the last match has been decided.
function leaveTable(): void {
  const places = ['#sign-off:enabled', '.chip[aria-pressed=true]', '[type=search]'];
  places.map((place) => document.querySelector<HTMLElement>(place)).find(Boolean)?.focus();
}

export function ItemTable(properties: Properties): ReactElement | null {
  const { found, given, sorting, choice, focus } = properties;
  const [shown, setShown] = useState(step);
  const goTo = (row?: ReviewItem): void => {
    if (!row) return;
    const box = () => document.querySelector<HTMLElement>(`.box [value="${row.keyId}"]`);
    if (box()) return box()?.focus();
    setShown(found.indexOf(row) + step);
    requestAnimationFrame(() => box()?.focus());
  };
  useEffect(() => focus && (focus.on ? goTo(focus.on) : leaveTable()), [focus]);
  if (!found.length) return null;
  return (
    <div onKeyDown={choice && ((event) => onKey(event, found, choice, goTo))}>
      {choice && (
        <p className="muted small note" id="shortcuts">
          {fill(text.reviewShortcuts, keyCaps)}
        </p>
      )}
      <Table
        caption={text.screens.keys}
        items={found.slice(0, shown)}
        matches={found}
        keyOf={(item) => item.keyId}
        mark={() => [given]}
        nameOf={(item) => item.name ?? text.keysErased}
        columns={itemColumns(given)}
        sorting={sorting}
        selection={choice?.selection}
        canSelect={choice?.canSelect}
      />
      <More of={{ isWhole: found.length <= shown, more: () => setShown(shown + 4 * step) }}>
        {text.reviewShown(Math.min(shown, found.length), found.length)}
      </More>
    </div>
  );
}
