// Reads a list page by page. A page can be short, or empty, and still have another one behind it.

import { useCallback, useEffect, useRef, useState } from 'react';
import { readShared, type Freshness } from './answers';
import { asProblem, read, type Problem } from './api';
import type { Page } from './types';

export interface Pages<Item> {
  items: Item[];
  // Whether everything was read; null before the first answer.
  isWhole: boolean | null;
  // Whether the items answer the present question, not the one before.
  isCurrent: boolean;
  busy: boolean;
  problem: Problem | null;
  // Reads as many as are shown.
  again: () => void;
  more: () => void;
}

interface Found<Item> {
  path: string;
  turn: number;
  items: Item[];
  cursor: string | null;
}

const most = 1000;

function pagePath(path: string, limit: number, cursor: string | null): string {
  const next = cursor ? `&cursor=${encodeURIComponent(cursor)}` : '';
  return `${path}${path.includes('?') ? '&' : '?'}limit=${Math.min(limit, most)}${next}`;
}

async function readUntil<Item>(
  found: Found<Item>,
  wanted: number,
  freshness: Freshness,
  stop: AbortSignal,
): Promise<Found<Item>> {
  let { items, cursor } = found;
  do {
    const path = pagePath(found.path, wanted - items.length, cursor);
    const page = await readShared<Page<Item>>(path, freshness, stop);
    items = [...items, ...page.items];
    cursor = page.nextCursor;
  } while (cursor && items.length < wanted);
  return { ...found, items, cursor };
}

// A whole list: its items, its path in the API, or a function that yields its pages.
export type Source<Item> = Item[] | string | ((stop: AbortSignal) => AsyncIterable<Item[]>);

export async function* pagesOf<Item>(
  source: Source<Item>,
  stop: AbortSignal,
): AsyncIterable<Item[]> {
  if (typeof source !== 'string') {
    yield* Array.isArray(source) ? [source] : source(stop);
    return;
  }
  let cursor: string | null = null;
  do {
    const page: Page<Item> = await read(pagePath(source, most, cursor), stop);
    yield page.items;
    cursor = page.nextCursor;
  } while (cursor);
}

export async function readAll<Item>(path: string, stop: AbortSignal): Promise<Item[]> {
  const items: Item[] = [];
  for await (const page of pagesOf<Item>(path, stop)) items.push(...page);
  return items;
}

// The old items stay until the new answer arrives. `keepSeconds` is as in `useReading`.
export function usePages<Item>(path: string | null, step: number, keepSeconds = 0): Pages<Item> {
  const lastTurn = useRef(0);
  const [found, setFound] = useState<Found<Item> | null>(null);
  const [asked, setAsked] = useState({ path, wanted: step, turn: 0 });
  const [problem, setProblem] = useState<Problem | null>(null);
  const [busy, setBusy] = useState(false);
  const isCurrent = found !== null && found.path === path;
  const count = isCurrent ? found.items.length : 0;

  useEffect(() => {
    if (path === null) return undefined;
    const stop = new AbortController();
    const { turn } = asked;
    const wanted = asked.path === path ? asked.wanted : step;
    const isMore = isCurrent && found.turn === turn && wanted > count;
    const start = isMore ? found : { path, turn, items: [], cursor: null };
    setBusy(true);
    setProblem(null);
    const freshness = turn === lastTurn.current ? keepSeconds : 'fresh';
    lastTurn.current = turn;
    readUntil<Item>(start, wanted, freshness, stop.signal)
      .then(setFound, (error) => {
        if (!stop.signal.aborted) setProblem(asProblem(error));
      })
      .finally(() => {
        if (!stop.signal.aborted) setBusy(false);
      });
    return () => stop.abort();
    // Only a new question or a click reads again, not what was found.
  }, [path, asked]);

  const again = useCallback(
    () => setAsked(({ turn }) => ({ path, wanted: Math.max(count, step), turn: turn + 1 })),
    [path, count, step],
  );
  const more = useCallback(() => {
    setAsked(({ turn }) => ({ path, wanted: count + step, turn }));
    // The effect would set it too, but at the cost of another pass over all rows.
    setBusy(path !== null);
  }, [path, count, step]);
  return {
    items: found?.items ?? [],
    isWhole: found && found.cursor === null,
    isCurrent,
    busy,
    problem,
    again,
    more,
  };
}
