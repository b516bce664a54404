// Gathers the checks that one turn of the event loop has for a node, and sends them in batches.
import type { Pending, Result } from "./batch.js";
import { Batch } from "./batch.js";
import { atEndOfTurn, bytesIn, canBatch, uniqueId } from "./runtime.js";

export interface Check {
  /** A JSON object with at least one member. */
  readonly body: string | null;
  readonly timeout: number;
  readonly trace: string | undefined;
  /** The value of `X-Keyledger-Paid`, in ASCII that JSON needn't escape. */
  readonly paid: string | undefined;
  readonly receipt: boolean;
  /** If there is none, the batch chooses it. */
  idempotencyKey: string | undefined;
}

export interface Sender {
  /** The client's checks that are waiting or in flight, on all nodes. */
  openChecks(): number;
  /** Whether the checks of different callers may share a request. */
  mayBatch(): boolean;
  send(body: string, batch: Batch): void;
}

type Queued = Pending & { check: Check };

const CHECKS_MAX = 256;
const BYTES_MAX = 64 * 1024;
// Covers the names of an item's own members, and an idempotency key that the batch chooses.
const ITEM_BYTES = 80;
const FIRST_PAUSE_MS = 1000;
const LAST_PAUSE_MS = 60_000;

function billingOf({ paid, receipt }: Check): string {
  return (paid ? `"paid":"${paid}",` : "") + (receipt ? '"receipt":"true",' : "");
}

export class Batcher {
  readonly #sender: Sender;
  #queue: Queued[] = [];
  #checksMax = 0;
  #pausedUntil = 0;
  #nextPause = FIRST_PAUSE_MS;
  #hasWorked = false;

  constructor(sender: Sender) {
    this.#sender = sender;
  }

  /** Takes the `X-Keyledger-Batch` of the node's latest verdict. */
  noteOffer(offer: string | null): void {
    const isOffered = canBatch && /^\d+$/.test(offer ?? "");
    this.#checksMax = isOffered ? Math.min(Number(offer), CHECKS_MAX) : 0;
  }

  get isOpen(): boolean {
    return this.#checksMax > 0 && !this.#isPaused() && this.#sender.mayBatch();
  }

  /** Without a result, the check must be sent singly. */
  ask(check: Check, signal: AbortSignal | undefined): Promise<Result | undefined> {
    // Under load, the first check of a turn often finds no other yet. So only the turn's end tells
    // whether it is lone.
    if (this.#queue.length === 0) atEndOfTurn(() => this.#flush());
    return new Promise((settle) => {
      this.#queue.push({ check, timeout: Number(check.timeout), signal, settle });
    });
  }

  #flush(): void {
    const queue = this.#queue;
    this.#queue = [];
    if (!this.isOpen || this.#sender.openChecks() === 1) {
      for (const queued of queue) queued.settle();
      return;
    }
    const checksMax = this.#checksMax;
    let batch: Queued[] = [];
    let batchBytes = 0;
    for (const queued of queue) {
      const { body, idempotencyKey = "", trace = "" } = queued.check;
      const own = idempotencyKey.length + trace.length + billingOf(queued.check).length;
      const bytes = ITEM_BYTES + bytesIn(body!) + own;
      if (bytes > BYTES_MAX || queued.signal?.aborted) {
        queued.settle();
        continue;
      }
      if (batch.length === checksMax || batchBytes + bytes > BYTES_MAX) {
        this.#send(batch);
        batch = [];
        batchBytes = 0;
      }
      batch.push(queued);
      batchBytes += bytes;
    }
    if (batch.length > 0) this.#send(batch);
  }

  // The server recognizes a retry by its key and the bytes of the remaining members.
  #send(batch: Queued[]): void {
    const prefix = uniqueId();
    const items = batch.map(({ check }, index) => {
      const key = check.idempotencyKey === undefined
        ? `"${(check.idempotencyKey = `${prefix}-${index}`)}"`
        : JSON.stringify(check.idempotencyKey);
      const trace = check.trace ? `"traceparent":${JSON.stringify(check.trace)},` : "";
      return `{"idempotencyKey":${key},${trace}${billingOf(check)}${check.body!.slice(1)}`;
    });
    const body = `{"checks":[${items.join(",")}]}`;
    this.#sender.send(body, new Batch(batch, this.#hasWorked, (worked) => this.#note(worked)));
  }

  // Batches that were in flight together count as one failure.
  #note(worked: boolean): void {
    this.#hasWorked = worked;
    if (worked) {
      this.#nextPause = FIRST_PAUSE_MS;
    } else if (!this.#isPaused()) {
      this.#pausedUntil = performance.now() + this.#nextPause;
      this.#nextPause = Math.min(2 * this.#nextPause, LAST_PAUSE_MS);
    }
  }

  #isPaused(): boolean {
    if (this.#pausedUntil > 0 && this.#pausedUntil <= performance.now()) this.#pausedUntil = 0;
    return this.#pausedUntil > 0;
  }
}
