// Reads reports from the server. A report is complete only if it ends with its count.

import { useEffect, useState } from 'react';
import { asProblem, call, Problem, query } from '../api';
import { text } from '../text';

export type Row = Record<string, unknown>;
export type Asked = Record<string, string | null | undefined>;
export type Format = 'csv' | 'excel' | 'json' | 'ndjson';

export interface Head {
  title?: string;
  remark?: string;
  keysWithUnknownPast?: number;
  proof?: { withUses: boolean; removed?: { checks: number; until: number } };
  asOf?: { seq: number; time: string };
}

export const rowsMax = 1000;
const cutOff = (): Problem => new Problem(500, { detail: text.reportCut });

async function* piecesOf(path: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const { body } = await call<ReadableStream<Uint8Array>>(path, { signal, streams: true });
  const reader = body.getReader();
  for (;;) {
    const { done, value } = await reader.read().catch(() => Promise.reject(cutOff()));
    if (done) return;
    yield value;
  }
}

export async function reportFile(
  name: string,
  asked: Asked & { format: Format },
  signal: AbortSignal,
  onBytes?: (bytes: number) => void,
): Promise<Blob> {
  // The browser keeps blobs outside the page's memory.
  const parts: Blob[] = [];
  for await (const piece of piecesOf(`reports/${name}${query(asked)}`, signal)) {
    parts.push(new Blob([piece]));
    onBytes?.(piece.length);
  }
  const file = new Blob(parts);
  // A proxy can turn a response that was cut off into one that looks complete.
  const decoder = new TextDecoder(asked.format === 'excel' ? 'utf-16le' : 'utf-8');
  const end = decoder.decode(await file.slice(-200).arrayBuffer());
  if (!/\n(\{?"count":\d+\}|"?# count"?[,\t]\d+,*)\s*$/.test(end)) throw cutOff();
  return file;
}

export interface Shown {
  head?: Head;
  rows: Row[];
  // `long`: there are more than `rowsMax` rows, and the rest wasn't read.
  state: 'reading' | 'whole' | 'long';
  problem?: Problem;
}

async function readRows(path: string, stop: AbortSignal, show: (of: Shown) => void): Promise<void> {
  const decoder = new TextDecoder();
  const rows: Row[] = [];
  let head: Head | undefined;
  let rest = '';
  for await (const piece of piecesOf(path, stop)) {
    const lines = decoder.decode(piece, { stream: true }).split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const line of lines.filter(Boolean)) {
      const { receipts: _, ...row } = JSON.parse(line) as Row;
      if (!head) head = row.report as Head;
      else if (line === `{"count":${rows.length}}`) return show({ head, rows, state: 'whole' });
      else if (rows.length === rowsMax) return show({ head, rows, state: 'long' });
      else rows.push(row);
    }
    show({ head, rows: [...rows], state: 'reading' });
  }
  throw cutOff();
}

export function useReport(name: string, asked: Asked): [Shown, () => void] {
  const path = `reports/${name}${query({ ...asked, format: 'ndjson' })}`;
  const [shown, setShown] = useState<Shown>({ rows: [], state: 'reading' });
  const [turn, setTurn] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    const show = (next: Shown): void => {
      if (!stop.signal.aborted) setShown(next);
    };
    show({ rows: [], state: 'reading' });
    readRows(path, stop.signal, show)
      .catch((error) => show({ rows: [], state: 'reading', problem: asProblem(error) }))
      .finally(() => stop.abort());
    return () => stop.abort();
  }, [path, turn]);
  return [shown, () => setTurn(turn + 1)];
}
