// What checks and refunds need from Node, Bun or Deno. Nothing is imported, so the library runs
// anywhere.

export interface Dispatcher {
  dispatch(request: object, handler: object): unknown;
}

/** What Node and Deno add to the options of fetch. */
export interface Detour {
  dispatcher?: Dispatcher;
  client?: unknown;
}

interface Host {
  process?: {
    versions?: { node?: string; undici?: string; bun?: string; deno?: string };
    getBuiltinModule?(name: "diagnostics_channel"): { hasSubscribers(name: string): boolean };
    getBuiltinModule?(name: "zlib"): Record<string, (bytes: Uint8Array) => Uint8Array>;
  };
  Buffer?: { byteLength(text: string): number };
  setImmediate?: (callback: () => void) => unknown;
  WebSocketPair?: unknown;
  EdgeRuntime?: unknown;
  Deno?: { unrefTimer?(timer: unknown): void; createHttpClient?(options: object): unknown };
  [slot: symbol]: Dispatcher | undefined;
}

const host = globalThis as unknown as Host;
const versions = host.process?.versions;
// Workers imitate Node, but their requests can't share I/O.
export const isWorker = Boolean(host.WebSocketPair || host.EdgeRuntime);
export const isBun = Boolean(versions?.bun);
const isServer = Boolean(versions?.node && host.Buffer && !isWorker);
// Taken early, because a test's fake timers would never call back.
const { setImmediate } = host;

export const canBatch = isServer && sourceOf(setImmediate).startsWith("function setImmediate(");

/** Only if `canBatch`. */
export function atEndOfTurn(callback: () => void): void {
  setImmediate!(callback);
}

/** Only if `canBatch`. */
export function bytesIn(text: string): number {
  return host.Buffer!.byteLength(text);
}

/** A timer that doesn't keep the process alive. */
export function inBackground(callback: () => void, milliseconds: number): void {
  const timer = setTimeout(callback, milliseconds) as unknown as { unref?(): void };
  if (timer?.unref) timer.unref();
  else host.Deno?.unrefTimer?.(timer);
}

// Node's fetch is a short function that loads undici. A wrapper or a mock has another source.
const NODE_FETCH = /lazyUndici\(\)\.fetch\(|require\('internal\/deps\/undici\/undici'\)/;

const UNDICI_MAJOR = parseInt(versions?.undici ?? "");
const DISPATCHER_SLOT = Symbol.for(`undici.globalDispatcher.${UNDICI_MAJOR < 8 ? 1 : 2}`);

// A later undici may look for its dispatcher elsewhere. So does the fetch of another realm (Jest).
const isNodeFetch = remembered(
  (send) => UNDICI_MAJOR <= 8 && send instanceof Function && NODE_FETCH.test(sourceOf(send)),
);

/**
 * The dispatcher to which `send` would pass a request, if it is Node's own fetch. It holds the
 * program's proxy, trusted certificates and mocks, and the idle connections.
 */
export function dispatcherOf(send: unknown): Dispatcher | undefined {
  return isNodeFetch(send) ? host[DISPATCHER_SLOT] : undefined;
}

// `compose` and wrappers replace this method.
const isStockDispatch = remembered((dispatch) => /this\[k\w*Dispatch/.test(sourceOf(dispatch)));

// An Agent keeps its settings under symbols that undici doesn't export.
const isPlainAgent = remembered((agent: any) => {
  const setting = (name: string) =>
    agent[Object.getOwnPropertySymbols(agent).find((symbol) => symbol.description === name)!];
  const { constructor } = agent;
  if (constructor?.name !== "Agent") return false;
  if (Object.getPrototypeOf(constructor).name !== "DispatcherBase") return false;
  const options = setting("options");
  const hasHooks = !options || options.interceptors || typeof options.connect === "function";
  return !hasHooks && setting("factory")?.name === "defaultFactory";
});

// In Bun, bound functions and spies are native code too.
const isBunOrDenoFetch = remembered((send: any) => {
  if (send?.name !== "fetch" || "mock" in send) return false;
  if (isBun) return /^function fetch\(\) {\s*\[native code]/.test(sourceOf(send));
  return Boolean(versions?.deno) && sourceOf(send).includes("lazyFetch().fetch(");
});

/** Whether `send` is the runtime's own fetch, and calls none of the program's code. */
export function isStockFetch(send: unknown): boolean {
  const agent = dispatcherOf(send);
  if (!agent) return isBunOrDenoFetch(send);
  return isStockDispatch(agent.dispatch) && isPlainAgent(agent);
}

// Tracers watch Node's fetch through these.
const TRACERS_CHANNELS = ["request:create", "request:headers", "client:sendHeaders"]
  .map((name) => `undici:${name}`);

/** Whether `send` is Node's own fetch, and nothing would notice a request that bypasses it. */
export function isUnwatchedNodeFetch(send: unknown): boolean {
  if (!dispatcherOf(send) || !isStockFetch(send)) return false;
  const channels = host.process?.getBuiltinModule?.("diagnostics_channel");
  return channels !== undefined && !TRACERS_CHANNELS.some((name) => channels.hasSubscribers(name));
}

const DECOMPRESSORS = new Map([
  ["gzip", "unzipSync"], ["deflate", "unzipSync"], ["br", "brotliDecompressSync"],
]);

/** Only if `isUnwatchedNodeFetch`. */
export function decompressed(bytes: Uint8Array, encoding: string | null): Uint8Array {
  const name = encoding && DECOMPRESSORS.get(encoding.toLowerCase());
  return name ? host.process!.getBuiltinModule!("zlib")[name]!(bytes) : bytes;
}

let denoClient: unknown;

/**
 * The options that keep the runtime's own fetch to HTTP/1.1, where an attempt that is given up
 * closes its connection. Over HTTP/2 it ends only its stream, and a dead connection stays in use.
 */
export function withoutHttp2(send: unknown): Detour | undefined {
  const agent = dispatcherOf(send);
  if (agent && UNDICI_MAJOR >= 8 && isStockFetch(send)) {
    const dispatch = (request: object, handler: object) =>
      agent.dispatch({ ...request, allowH2: false }, handler);
    return { dispatcher: { dispatch } };
  }
  if (!host.Deno?.createHttpClient || !isStockFetch(send)) return undefined;
  return { client: (denoClient ??= host.Deno.createHttpClient({ http2: false })) };
}

// Each check asks these questions, nearly always about the same value.
function remembered(test: (value: unknown) => boolean): (value: unknown) => boolean {
  let last: unknown;
  let result = false;
  return (value) => {
    if (value !== last) [last, result] = [value, test(value)];
    return result;
  };
}

function sourceOf(value: unknown): string {
  return typeof value === "function" ? Function.prototype.toString.call(value) : "";
}

// A page without TLS has no randomUUID, and neither has an old jsdom.
export function uniqueId(): string {
  return crypto.randomUUID?.() ?? crypto.getRandomValues(new Uint32Array(4)).join("-");
}

/** A server may imitate a page's globals, as with jsdom. */
export function isBrowser(): boolean {
  const { process } = globalThis as { process?: { versions?: { node?: string } } };
  return "XMLHttpRequest" in globalThis && "location" in globalThis && !process?.versions?.node;
}
