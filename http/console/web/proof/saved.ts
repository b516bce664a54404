// Reads and writes saved proofs: the pages as JSON objects, one after the other.

import { download as save } from '../download';
import type { ProofPage } from './key_proof';
import { ensure, ProofError } from './tree';

const PAGE_LENGTH_MAX = 64 * 2 ** 20;

async function encodingOf(file: Blob, chosen: string): Promise<string> {
  const [first, second, third] = new Uint8Array(await file.slice(0, 3).arrayBuffer());
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return first === 0xef && second === 0xbb && third === 0xbf ? 'utf-8' : chosen;
}

/** A fatal decoder doesn't say where it failed, so another one marks the place. */
async function invalidLine(file: Blob, encoding: string): Promise<ProofError> {
  const reader = file.stream().pipeThrough(new TextDecoderStream(encoding)).getReader();
  let line = 1;
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    const [valid, ...rest] = read.value.split(/[\0\ufffd]/, 2);
    line += valid.split('\n').length - 1;
    if (rest.length > 0) break;
  }
  await reader.cancel();
  return new ProofError('encoding', undefined, undefined, line);
}

async function* textOf(file: Blob, chosen: string, step: number): AsyncGenerator<string, void> {
  const encoding = await encodingOf(file, chosen);
  const decoder = new TextDecoder(encoding, { fatal: true });
  for (let at = 0; at < file.size; at += step) {
    const bytes = await file.slice(at, at + step).arrayBuffer();
    let text;
    try {
      text = decoder.decode(bytes, { stream: at + step < file.size });
    } catch {
      throw await invalidLine(file, encoding);
    }
    // UTF-16 without a byte-order mark can be valid UTF-8, with a NUL beside each letter.
    if (text.includes('\0')) throw await invalidLine(file, encoding);
    yield text;
  }
}

function membersIn(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  const own = Array.isArray(value) ? 0 : 1;
  return Object.values(value).reduce((sum: number, inner) => sum + own + membersIn(inner), 0);
}

/** JSON.parse drops a member that occurs twice, so this compares their number with the text's. */
function parse(text: string, members: number): ProofPage {
  try {
    const page: unknown = JSON.parse(text);
    ensure(membersIn(page) === members, 'format');
    return page as ProofPage;
  } catch {
    throw new ProofError('format');
  }
}

/**
 * Reads `step` bytes at a time, and holds one page, whatever white space the file has. A
 * byte-order mark overrides `encoding`.
 */
export async function* pagesIn(
  file: Blob,
  encoding: string,
  step = 2 ** 20,
): AsyncGenerator<ProofPage, void> {
  let [page, depth, members, isInString, isEscaped] = ['', 0, 0, false, false];
  for await (const text of textOf(file, encoding, step)) {
    let begin = 0;
    for (let at = 0; at < text.length; at++) {
      const letter = text[at];
      if (isInString) {
        isInString = isEscaped || letter !== '"';
        isEscaped = !isEscaped && letter === '\\';
      } else if (letter === '{') {
        depth++;
      } else if (depth === 0) {
        ensure(' \t\r\n\ufeff'.includes(letter), 'format');
        begin = at + 1;
      } else if (letter === '"') {
        isInString = true;
      } else if (letter === ':') {
        members++;
      } else if (letter === '}' && --depth === 0) {
        yield parse(page + text.slice(begin, at + 1), members);
        [page, members, begin] = ['', 0, at + 1];
      }
    }
    page += text.slice(begin);
    ensure(page.length <= PAGE_LENGTH_MAX, 'format');
  }
  ensure(depth === 0, 'format');
}

/** A file that is being written. Closing it saves it. */
export interface Sink {
  write: (line: string) => Promise<void> | void;
  close: () => Promise<void> | void;
  abort?: () => Promise<void>;
}

export const fileNameOf = (id: string): string => `proof-${id}.json`;

/** Collects a download in blobs, which the browser holds outside the page's memory. */
export function download(name: string): Sink {
  const parts: Blob[] = [];
  return {
    write: (line) => void parts.push(new Blob([line])),
    close: () => save(name, parts, 'application/json'),
  };
}

declare global {
  interface Window {
    showSaveFilePicker?: (options: object) => Promise<{ createWritable: () => Promise<Sink> }>;
  }
}

/** Writes straight to the disk where the browser can. Returns nothing if the user cancels. */
export async function chooseFile(name: string): Promise<Sink | undefined> {
  try {
    const file = await window.showSaveFilePicker?.({ suggestedName: name });
    if (file) return await file.createWritable();
  } catch (error) {
    if (error instanceof DOMException && error.name === 'AbortError') return undefined;
  }
  return download(name);
}
