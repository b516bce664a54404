// Calls to the server. Paths are relative to the page, so they work below any proxy path.

import type * as schema from './schema';
import { Shared } from './store';

export type FieldProblem = NonNullable<schema.Problem['errors']>[number];

// A proxy's response, or a failed connection, has none of the fields. The page adds its own rules.
type ProblemDocument = Partial<Omit<schema.Problem, 'rule'>> & {
  rule?: string;
  warnings?: { detail: string }[];
};

// What went wrong with a request. `unknown`: nobody knows whether a change was saved; the same
// request, sent again, does nothing twice.
export class Problem extends Error {
  readonly code: string;
  readonly rule: string;
  readonly fields: FieldProblem[];
  readonly warnings: string[];

  constructor(
    readonly status: number,
    document: ProblemDocument,
    readonly retryAfter = 0,
  ) {
    super(document.detail ?? '');
    this.code = document.code ?? '';
    this.rule = document.rule ?? '';
    this.fields = document.errors ?? [];
    this.warnings = document.warnings?.map(({ detail }) => detail) ?? [];
  }

  get unknown(): boolean {
    return this.status === 0 || this.code === 'outcome_unknown';
  }
}

// Anything else that was thrown is shown like an answer that didn't come.
export function asProblem(error: unknown): Problem {
  return error instanceof Problem ? error : new Problem(0, {});
}

export interface Call {
  method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  body?: unknown;
  revision?: number;
  // A PUT fails with 412 instead of changing what exists.
  onlyCreates?: boolean;
  // If the change would move money, the user is asked before it is made.
  asksFirst?: boolean;
  idempotencyKey?: string;
  signal?: AbortSignal;
  // Counts as a read, though it has a body.
  reads?: boolean;
  // The body of a success is left unread, as a stream.
  streams?: boolean;
  // An admin key, in place of the session's cookie.
  token?: string;
  // Its caller handles 401, rather than the dialog that asks to sign in again.
  signsIn?: boolean;
  // The state of today, whatever moment the page shows.
  now?: boolean;
}

// What differs between the pages that call the API. Each sets it before its first call.
export const caller = {
  // Where the API is, relative to the page.
  api: '',
  headers: (): Record<string, string> => ({}),
  // The path of a read, as the page wants it.
  place: (path: string): string => path,
  // The session has ended. The request is sent again when this resolves.
  signInAgain: (): Promise<void> => Promise.resolve(),
  // Sends a change that somebody has asked for.
  change: call,
};

export interface Answer<Body> {
  body: Body;
  status: number;
  headers: Headers;
}

// What there is no contact with, if anything; and why the ledger is in quarantine, if it is.
export const cutOff = new Shared<'' | 'cluster' | 'server'>('');
export const quarantine = new Shared('');
// Counts the page's own changes, each of which may outdate what it has read.
export const changesSent = new Shared(0);

const retries = [1, 2, 4, 8];
const secondTry = 0.5;
// The newest event that any answer has shown: no later answer may be older.
let seen = 0;

export async function call<Body>(path: string, options: Call = {}): Promise<Answer<Body>> {
  const reads = options.reads || (options.method ?? 'GET') === 'GET';
  const sent = { ...options };
  const place = (options.method ?? 'GET') === 'GET' && !options.now ? caller.place(path) : path;
  if (!reads) sent.idempotencyKey ??= crypto.randomUUID();
  for (let attempt = 0; ; attempt++) {
    try {
      const answer = await send<Body>(place, sent);
      cutOff.set('');
      return answer;
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      if (error.status === 401 && !options.signsIn) {
        await caller.signInAgain();
        continue;
      }
      // Nothing was changed. A node that does not know a new session yet says so too.
      if (!reads && error.code === 'unavailable' && attempt === 0) {
        await pause(secondTry, options.signal);
        continue;
      }
      const busy = error.status === 429 || error.status === 503 || error.status === 0;
      const isOwnFault = !error.unknown && error.code !== 'provider_unavailable';
      if (error.status === 503 && isOwnFault) cutOff.set('cluster');
      if (error.status === 0) cutOff.set('server');
      if (!reads || !busy || attempt >= retries.length || options.signsIn) throw error;
      await pause(Math.max(error.retryAfter, retries[attempt] ?? 0), options.signal);
    } finally {
      if (!reads) changesSent.set(changesSent.value + 1);
    }
  }
}

export async function read<Body>(path: string, signal?: AbortSignal): Promise<Body> {
  return (await call<Body>(path, { signal })).body;
}

// Any text that people type may be a token, and proxies log URLs. These routes have such filters,
// and can take their query from a header.
const searches =
  /^(workspaces\/[^/]+\/(keys|accounts)|access|keys\/[^/]+\/explanation|reports\/.+)$/;
const freeText = /(^|&)(q|owner|scopes?|resource|ip|origin)=/;

function moveSearchToHeader(path: string, headers: Headers): string {
  const [route, search = ''] = path.split('#')[0].split('?');
  if (!searches.test(route) || !freeText.test(search)) return path;
  headers.set('X-Keyledger-Query', search);
  return `${route}?query=header`;
}

async function send<Body>(path: string, options: Call): Promise<Answer<Body>> {
  const headers = new Headers({ ...caller.headers(), Accept: 'application/json' });
  headers.set('Accept-Language', document.documentElement.lang);
  if (seen > 0) headers.set('X-Ledger-At-Least', String(seen));
  if (options.body !== undefined) headers.set('Content-Type', 'application/json');
  if (options.idempotencyKey) headers.set('Idempotency-Key', options.idempotencyKey);
  if (options.token) headers.set('Authorization', `Bearer ${options.token}`);
  if (options.revision !== undefined) headers.set('If-Match', `"${options.revision}"`);
  if (options.onlyCreates) headers.set('If-None-Match', '*');
  const url = caller.api + moveSearchToHeader(path, headers);
  let response: Response;
  let text: string;
  try {
    response = await fetch(url, {
      method: options.method ?? 'GET',
      headers,
      body: options.body === undefined ? undefined : JSON.stringify(options.body),
      signal: options.signal,
      credentials: 'same-origin',
      cache: 'no-store',
    });
    text = options.streams && response.ok ? '' : await response.text();
  } catch (error) {
    if (options.signal?.aborted) throw error;
    throw new Problem(0, {});
  }
  seen = Math.max(seen, Number(response.headers.get('X-Ledger-Seq')) || 0);
  quarantine.set(response.headers.get('X-Ledger-Quarantine') ?? '');
  const body = options.streams && response.ok ? response.body : parsed(text);
  const { status } = response;
  if (response.ok) return { body: body as Body, status, headers: response.headers };
  const wait = Number(response.headers.get('Retry-After')) || 0;
  throw new Problem(status, (body ?? {}) as ProblemDocument, wait);
}

// A proxy may answer with a page of its own.
function parsed(text: string): unknown {
  try {
    return text ? JSON.parse(text) : null;
  } catch {
    return null;
  }
}

function pause(seconds: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, 1000 * seconds);
    signal?.addEventListener('abort', () => {
      clearTimeout(timer);
      reject(signal.reason);
    });
  });
}

// The query of a path, without what is empty.
export function query(fields: Record<string, string | number | null | undefined>): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(fields)) {
    if (value !== null && value !== undefined && value !== '') search.set(name, String(value));
  }
  const text = search.toString();
  return text && `?${text}`;
}
