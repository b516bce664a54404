// Finds a current node after a stale one has declined a check. Trying the check itself at each
// node would cost every check a timeout for each node that hangs.
import { isNetworkFailure } from "./batch.js";
import { afterTimeout } from "./deadline.js";
import type { Fetch } from "./post.js";
import { withoutHttp2 } from "./runtime.js";

// How long other nodes are preferred after a failure. A silent node costs more to ask again.
export const REFUSED_MS = 5000;
export const SILENT_MS = 30_000;
// Cloudflare has statuses of its own for an origin that it can't reach.
export const UNAVAILABLE = [408, 502, 503, 504, 520, 521, 522, 523, 524, 530];

/** One request to /readyz, which concurrent checks share. */
interface Probe {
  /** `unknown` if a proxy or the program's `fetch` doesn't pass that route on. */
  state: "pending" | "current" | "unknown" | "failed";
  done?: Promise<void>;
  awaitedUntil: number;
  sharedUntil: number;
}

export interface Probed {
  url: string;
  avoidedUntil: number;
  probe?: Probe;
  /** When its latest probe failed, if that took long, and it hasn't answered since. */
  silentAt?: number;
  /** Whether a request to it has ever timed out over TLS. */
  avoidsHttp2?: boolean;
}

export function noteTimeout(node: Probed): void {
  node.avoidsHttp2 = node.url.startsWith("https:");
}

export function avoid(node: Probed, milliseconds: number): void {
  node.avoidedUntil = performance.now() + milliseconds;
}

/** Yields the nodes that may be current, as they respond, and whether they have said so. */
export async function* candidates<Node extends Probed>(
  nodes: Node[], send: Fetch, timeout: number, signal: AbortSignal | undefined,
): AsyncGenerator<[Node, boolean]> {
  const probes = new Map(nodes.map((node) => [node, probeOf(node, send, timeout)]));
  while (!signal?.aborted) {
    const pending = [...probes].filter(([, { state }]) => state === "pending");
    const found = [...probes].find(([, { state }]) => state === "current" || state === "unknown");
    if (found) {
      // The next check must not start at a node that may hang.
      for (const [node] of pending) avoid(node, SILENT_MS);
      probes.delete(found[0]);
      yield [found[0], found[1].state === "current"];
      continue;
    }
    const left = Math.max(...pending.map(([, probe]) => probe.awaitedUntil)) - performance.now();
    if (left <= 0) return;
    await pause(left, signal, Promise.race(pending.map(([, probe]) => probe.done)));
  }
}

/** For a node that hangs, but can't be probed. */
export function skip(node: Probed): void {
  node.probe = { state: "failed", awaitedUntil: 0, sharedUntil: performance.now() + SILENT_MS };
}

function probeOf(node: Probed, send: Fetch, timeout: number): Probe {
  const now = performance.now();
  // Workers drop a probe with the request that began it, so it may stay pending forever.
  if (node.probe && now < node.probe.sharedUntil) return node.probe;
  if (node.probe?.state === "pending") node.silentAt = node.probe.sharedUntil;
  const brief = timeout / 10;
  const wait = !node.silentAt ? timeout / 2 : now - node.silentAt > brief ? brief : 0;
  const probe: Probe = { state: "pending", awaitedUntil: now + wait, sharedUntil: now + timeout };
  probe.done = stateOf(node, send, timeout).then((state) => {
    const end = performance.now();
    probe.state = state;
    probe.sharedUntil = 0;
    node.silentAt = state === "failed" && end - now > brief ? end : 0;
    if (state === "current") node.avoidedUntil = 0;
    if (state === "failed") avoid(node, node.silentAt ? SILENT_MS : REFUSED_MS);
  });
  return (node.probe = probe);
}

async function stateOf(node: Probed, send: Fetch, timeout: number): Promise<Probe["state"]> {
  const controller = new AbortController();
  const { signal } = controller;
  const cancel = afterTimeout(timeout, () => controller.abort());
  try {
    const init: RequestInit = { method: "GET", headers: new Headers(), redirect: "manual", signal };
    const detour = node.avoidsHttp2 && withoutHttp2(send);
    const response = await send(`${node.url}/readyz?require=current`, { ...init, ...detour });
    await response.arrayBuffer();
    return response.ok ? "current" : UNAVAILABLE.includes(response.status) ? "failed" : "unknown";
  } catch (cause) {
    if (signal.aborted) noteTimeout(node);
    return signal.aborted || isNetworkFailure(cause) ? "failed" : "unknown";
  } finally {
    cancel();
  }
}

export function pause(milliseconds: number, signal?: AbortSignal, until?: Promise<void>) {
  return new Promise<void>((resolve) => {
    const done = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", done);
      resolve();
    };
    const timer = setTimeout(done, milliseconds);
    signal?.addEventListener("abort", done);
    until?.then(done);
  });
}
