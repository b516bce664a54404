// One request to /v1/verify:batch: settles each check when its line arrives, or it is given up.
import { afterTimeout, Timeout } from "./deadline.js";
import type { Receiver, ResponseHeaders } from "./post.js";

export const LINES = "application/x-ndjson";

/** What a single check would have got. Status 0 is no response, and `body` is then the cause. */
export interface Result {
  status: number;
  headers?: Record<string, string>;
  body?: unknown;
  /** This failure uses up no retry. */
  isFree?: boolean;
}

export interface Pending {
  readonly timeout: number;
  readonly signal: AbortSignal | undefined;
  /** Without a result, the check must be sent singly. */
  settle(result?: Result): void;
}

const UNREADABLE: Result = { status: 200 };
const NEWLINE = 10;
const NETWORK_CODE =
  /^E(CONN|PIPE|TIMEDOUT|NET|HOST|NOTFOUND|AI_)|^UND_ERR_(SOCKET|RES_|.*TIMEOUT)/;
// Created on first use, because Jest's jsdom has no TextDecoder.
let decoder: TextDecoder | undefined;

export class Batch implements Receiver {
  // By index; a check is removed when its line arrives.
  readonly #unanswered: (Pending | undefined)[];
  readonly #givenUp = new Set<Pending>();
  readonly #cleanups: (() => void)[] = [];
  readonly #report: (worked: boolean) => void;
  readonly #isTrusted: boolean;
  #waiting: number;
  #abort: (() => void) | undefined;
  #unfinishedLine: Uint8Array | undefined;
  #hasResponse = false;
  #hasTimedOut = false;
  #isOver = false;

  /**
   * `isTrusted` says that the node has answered its latest batch. `report` learns whether this one
   * gets through, unless the checks are cancelled before that.
   */
  constructor(checks: Pending[], isTrusted: boolean, report: (worked: boolean) => void) {
    this.#isTrusted = isTrusted;
    this.#unanswered = checks;
    this.#waiting = checks.length;
    this.#report = report;
    const timeouts = new Set<number>();
    checks.forEach(({ timeout, signal }, index) => {
      timeouts.add(timeout);
      if (signal) this.#watch(signal, index);
    });
    for (const timeout of timeouts) {
      this.#cleanups.push(afterTimeout(timeout, () => this.#expire(timeout)));
    }
  }

  onStart(abort: () => void): void {
    if (this.#isOver) abort();
    else this.#abort = abort;
  }

  onHead(status: number, headers: ResponseHeaders): void {
    const mediaType = headers.get("content-type")?.split(";")[0]!.trim().toLowerCase();
    this.#hasResponse = status === 200 && mediaType === LINES;
    if (!this.#hasResponse) this.#fail();
  }

  onData(chunk: Uint8Array): void {
    const bytes = this.#unfinishedLine ? joined(this.#unfinishedLine, chunk) : chunk;
    const end = bytes.lastIndexOf(NEWLINE) + 1;
    // This is a copy, because the sender may reuse its buffer.
    this.#unfinishedLine = end < bytes.length ? new Uint8Array(bytes.subarray(end)) : undefined;
    decoder ??= new TextDecoder();
    for (const line of decoder.decode(bytes.subarray(0, end)).split("\n")) {
      if (line && !this.#isOver) this.#read(line);
    }
    // Otherwise the response is about to end, and the connection can be used again.
    if (this.#waiting === 0 && this.#givenUp.size > 0) this.#close();
  }

  onEnd(): void {
    this.#abort = undefined;
    // A last line may lack its newline. If it isn't whole, it was cut off, and counts as missing.
    const rest = this.#unfinishedLine && decoder!.decode(this.#unfinishedLine);
    if (rest && parsed(rest) && !this.#isOver) this.#read(rest);
    if (this.#waiting === 0) this.#close();
    else this.#fail({ status: 0, body: new Error("the response ended before the check's line") });
  }

  // A program's fetch may trip over a batch or its response, and still work for single checks. So
  // only an evident network failure counts as an attempt; otherwise the single check decides.
  onError(cause: unknown): void {
    const isAttempt = isNetworkFailure(cause) && this.#routeWorks();
    this.#fail(isAttempt ? { status: 0, body: cause } : undefined);
  }

  // A proxy may drop batches and pass single checks. That must not look like an outage.
  #routeWorks(): boolean {
    return this.#isTrusted || this.#hasResponse;
  }

  #read(text: string): void {
    const line = parsed(text);
    const check = Number.isInteger(line?.index) ? this.#unanswered[line.index] : undefined;
    // After such a line, no other can be trusted to belong to its check.
    if (!check || !isFinalStatus(line.status)) return this.#fail(UNREADABLE);
    this.#unanswered[line.index] = undefined;
    if (!this.#givenUp.delete(check)) this.#waiting--;
    check.settle(line);
    if (this.#waiting === 0) this.#report(true);
  }

  #watch(signal: AbortSignal, index: number): void {
    const cancel = () => {
      if (!this.#giveUp(this.#unanswered[index], { status: 0, body: signal.reason })) return;
      // The caller's deadline may always come before the timeout.
      if (signal.reason?.name === "TimeoutError") this.#hasTimedOut = true;
      this.#closeIfUnwanted();
    };
    signal.addEventListener("abort", cancel);
    this.#cleanups.push(() => signal.removeEventListener("abort", cancel));
  }

  #expire(timeout: number): void {
    // Asking a silent node again at once would cost another timeout, so the next node comes first.
    const result = { status: 0, body: new Timeout(timeout), isFree: !this.#routeWorks() };
    for (const check of this.#unanswered) {
      if (check && Object.is(check.timeout, timeout)) this.#giveUp(check, result);
    }
    this.#hasTimedOut = true;
    this.#closeIfUnwanted();
  }

  #giveUp(check: Pending | undefined, result: Result): boolean {
    if (!check || this.#givenUp.has(check)) return false;
    this.#givenUp.add(check);
    this.#waiting--;
    check.settle(result);
    return true;
  }

  // The server refunds the checks that it hasn't answered when the connection closes.
  #closeIfUnwanted(): void {
    if (this.#waiting > 0) return;
    if (this.#hasTimedOut && !this.#hasResponse) this.#report(false);
    this.#close();
  }

  #fail(result?: Result): void {
    if (this.#isOver) return;
    if (this.#waiting > 0) this.#report(false);
    for (const check of this.#unanswered) check?.settle(result);
    this.#close();
  }

  #close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    for (const cleanup of this.#cleanups) cleanup();
    this.#abort?.();
  }
}

export function isNetworkFailure(error: unknown): boolean {
  type Failure = { code?: unknown; cause?: Failure } | undefined;
  const failure = error as Failure;
  return NETWORK_CODE.test(String(failure?.cause?.code ?? failure?.code));
}

function isFinalStatus(status: number): boolean {
  return Number.isInteger(status) && status >= 200;
}

function parsed(text: string) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(first.length + second.length);
  bytes.set(first);
  bytes.set(second, first.length);
  return bytes;
}
