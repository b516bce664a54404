// Sends a POST the way that the program's fetch would, and passes on the response as it arrives.
import type { Detour, Dispatcher } from "./runtime.js";
import { decompressed, dispatcherOf, withoutHttp2 } from "./runtime.js";

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

declare const Buffer: { concat(chunks: Uint8Array[]): Uint8Array };

export interface Post {
  url: string;
  headers: Record<string, string>;
  body: string;
}

export type ResponseHeaders = Pick<Headers, "get">;

export interface Receiver {
  /** Gets the function that closes the connection. */
  onStart(abort: () => void): void;
  onHead(status: number, headers: ResponseHeaders): void;
  onData(chunk: Uint8Array): void;
  onEnd(): void;
  onError(cause: unknown): void;
}

// Some firewalls refuse a request that lacks what fetch would add.
const FETCH_HEADERS = {
  accept: "*/*", "accept-encoding": "gzip, deflate", "accept-language": "*",
  "sec-fetch-mode": "cors", "user-agent": "node",
};

export function post(send: Fetch, request: Post, avoidsHttp2: boolean, receiver: Receiver): void {
  const detour = avoidsHttp2 ? withoutHttp2(send) : undefined;
  const dispatcher = detour?.dispatcher ?? dispatcherOf(send);
  if (dispatcher) dispatch(dispatcher, request, receiver);
  else stream(send, request, detour, receiver).catch((cause) => receiver.onError(cause));
}

/** Stands in for Node's fetch in a single check. Its response has only what the transport reads. */
export function directFetch(send: Fetch, url: string, init: RequestInit): Promise<Response> {
  const { signal, dispatcher = dispatcherOf(send)! } = init as RequestInit & Detour;
  const headers = { ...FETCH_HEADERS, ...Object.fromEntries(init.headers as any) };
  return new Promise((resolve, reject) => {
    const chunks: Uint8Array[] = [];
    let head: { status: number; ok: boolean; headers: ResponseHeaders } | undefined;
    let abort: (() => void) | undefined;
    // As with fetch, a response whose body is cut off still has its status.
    const end = (arrayBuffer: () => Promise<Uint8Array>) => {
      const json = async () => JSON.parse(String(await arrayBuffer()));
      resolve({ ...head, arrayBuffer, json } as unknown as Response);
    };
    const onError = (cause: unknown) => head ? end(() => Promise.reject(cause)) : reject(cause);
    signal!.addEventListener("abort", () => {
      onError(signal!.reason);
      abort?.();
    });
    dispatch(dispatcher, { url, headers, body: init.body as string }, {
      onStart: (close) => signal!.aborted ? close() : (abort = close),
      onHead: (status, headers) => (head = { status, ok: status < 300, headers }),
      onData: (chunk) => chunks.push(new Uint8Array(chunk)),
      onEnd: () =>
        end(async () => decompressed(Buffer.concat(chunks), head!.headers.get("content-encoding"))),
      onError,
    });
  });
}

async function stream(send: Fetch, request: Post, detour: Detour | undefined, receiver: Receiver) {
  const controller = new AbortController();
  const { signal } = controller;
  receiver.onStart(() => controller.abort());
  const { url, headers, body } = request;
  const init = { method: "POST", headers: new Headers(headers), body, signal };
  const response = await send(url, { ...init, redirect: "manual", ...detour });
  receiver.onHead(response.status, response.headers);
  // A program's fetch may return only those parts of a Response that a single check reads.
  const chunks = response.body as AsyncIterable<Uint8Array> | null;
  if (chunks?.[Symbol.asyncIterator]) for await (const chunk of chunks) receiver.onData(chunk);
  else receiver.onData(new Uint8Array(await response.arrayBuffer()));
  receiver.onEnd();
}

// Skips the web streams and the other objects that make up most of the cost of Node's fetch.
function dispatch(dispatcher: Dispatcher, { url, headers, body }: Post, receiver: Receiver): void {
  const { origin, pathname: path } = new URL(url);
  const onStart = (abort: (reason: Error) => void) =>
    receiver.onStart(() => abort(new Error("aborted")));
  const onHead = (status: number, fields: object) => {
    const list: unknown[] = Array.isArray(fields) ? fields : Object.entries(fields).flat();
    const byName = new Map<string, string>();
    for (let at = 0; at < list.length; at += 2) {
      byName.set(`${list[at]}`.toLowerCase(), `${list[at + 1]}`);
    }
    if (status >= 200) receiver.onHead(status, { get: (name) => byName.get(name) ?? null });
  };
  const onEnd = () => receiver.onEnd();
  const onError = (cause: unknown) => receiver.onError(new TypeError("fetch failed", { cause }));
  headers = { ...headers, "user-agent": FETCH_HEADERS["user-agent"] };
  try {
    dispatcher.dispatch({ origin, path, method: "POST", headers, body, maxRedirections: 0 }, {
      // undici 5 and 6 call these.
      onConnect: onStart,
      onHeaders: onHead,
      onData: (chunk: Uint8Array) => receiver.onData(chunk),
      onComplete: onEnd,
      onError,
      // Later versions call these.
      onRequestStart: (controller: { abort(reason: Error): void }) =>
        onStart((reason) => controller.abort(reason)),
      onResponseStart: (_: unknown, status: number, fields: object) => onHead(status, fields),
      onResponseData: (_: unknown, chunk: Uint8Array) => receiver.onData(chunk),
      onResponseEnd: onEnd,
      onResponseError: (_: unknown, cause: unknown) => onError(cause),
    });
  } catch (cause) {
    onError(cause);
  }
}
