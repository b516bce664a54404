// What the guards of one incoming request share: what is paid, and what to refund on which status.
import type { Keyledger } from "./client.js";
import type { Rule } from "./refund-policy.js";
import { refund } from "./refund-queue.js";
import { notePending } from "./refund-wait.js";
import type { TokenPlaces } from "./token-places.js";
import type { Paid } from "./transport.js";
import { isPaid } from "./transport.js";

export interface Payment extends Paid {
  client: Keyledger;
  token: string;
  workspace: string;
}

type Failed = (cause: unknown) => void;

const NO_RECEIPT =
  "the check gave no receipt: the client has no key of its own, or the node is cut off";

export class Visit {
  /** The Node response, or the guard that began the visit. Either tells a reused request apart. */
  readonly owner: object | undefined;
  /** Whether a guard will pass the response's status to `end`. */
  isWatched = false;
  /** The headers of all verdicts so far. The latest value of each counts. */
  headers: Record<string, string> | undefined;
  /** @internal The latest `tokenFrom`, for guards that have none. */
  places: TokenPlaces | undefined;
  /** Whether the latest guard has denied the request, or failed. */
  isDenied = false;
  /** Whether the client's hang-up has cancelled the handler, whose status is then no failure. */
  isAbandoned = false;
  /** Keeps a worker running until the promise has settled. */
  outlast: ((refunds: Promise<unknown>) => void) | undefined;
  /** Settles when no refund is left to send. Never rejects. */
  refunds: Promise<unknown> | undefined;
  #admitted: object[] | undefined;
  #payments: Payment[] | undefined;
  #rules: Rule[] | undefined;
  /** One for each receipt. Each sends its refund at the first call, and never rejects. */
  #senders: (() => Promise<void>)[] | undefined;
  #isRefundAsked = false;
  #hasEnded = false;
  #status: number | undefined;
  #ending: Promise<void> | undefined;
  #announceEnd: (() => void) | undefined;

  /** A request that has to pay again still has its token where the `earlier` visit found it. */
  constructor(owner: object, earlier: Visit | undefined) {
    this.owner = owner;
    this.places = earlier?.places;
  }

  get wantsReceipts(): boolean {
    return this.#rules !== undefined;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /**
   * Whether a guard that is given the same `Request` belongs to this visit. A handler may pass its
   * `Request` on for each item of a batch, so a guard that is reached again begins a new one.
   */
  admits(guard: object): boolean {
    if (this.#hasEnded || guard === this.owner || this.#admitted?.includes(guard)) return false;
    (this.#admitted ??= []).push(guard);
    return true;
  }

  addRule(rule: Rule, failed: Failed): void {
    let result: Promise<boolean> | undefined;
    const refuse = (cause: unknown) => (failed(cause), false);
    (this.#rules ??= []).push((status) => (result ??= rule(status).catch(refuse)));
  }

  /** Another client may ask another ledger, so this one's own payment is the better guess. */
  paid(client: Keyledger, token: string, workspace: string): Paid | undefined {
    if (!this.#payments) return undefined;
    // A program's mock may give a verdict without a key ID.
    const same = this.#payments.filter(
      (one) => one.token === token && one.workspace === workspace && isPaid(one),
    );
    const found = same.find((one) => one.client === client) ?? same.at(-1);
    if (!found) return undefined;
    const paid: Paid = { keyId: found.keyId, units: 0 };
    for (const one of same) {
      if (one.keyId !== found.keyId) continue;
      paid.units = Math.max(paid.units, one.units);
      if (one.meters) paid.meters = { ...paid.meters, ...one.meters };
    }
    return paid;
  }

  addPayment(payment: Payment): void {
    if (this.#payments) this.#payments.push(payment);
    else this.#payments = [payment];
  }

  /** For a check that spent units. It may also have outlasted the response. */
  addReceipt(client: Keyledger, receipt: string | undefined, failed: Failed): void {
    const checkedAt = performance.now();
    const attempts = async () => {
      if (!receipt) throw new Error(NO_RECEIPT);
      await refund(client, receipt, checkedAt);
    };
    let sending: Promise<void> | undefined;
    const send = () => (sending ??= attempts().catch(failed));
    (this.#senders ??= []).push(send);
    const settled = this.#isRefundDue().then((isDue) => (isDue ? send() : undefined));
    this.refunds = Promise.all([this.refunds, settled]);
    if (this.#hasEnded) notePending(client, this.refunds);
  }

  /** Refunds the checks so far, and any later ones, whatever the status is. */
  refundNow(): void {
    this.#isRefundAsked = true;
    if (!this.#senders) return;
    const refunds = Promise.all(this.#senders.map((send) => send()));
    for (const { client } of this.#payments!) notePending(client, refunds);
    this.outlast?.(refunds);
  }

  /** Only the first call counts. Without a status, nothing is refunded. */
  end(status: number | undefined): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#status = status;
    this.#announceEnd?.();
    // A request that is never answered must not hold up the end of the process.
    if (this.refunds) for (const { client } of this.#payments!) notePending(client, this.refunds);
  }

  async #isRefundDue(): Promise<boolean> {
    if (!this.#hasEnded) await (this.#ending ??= new Promise((end) => (this.#announceEnd = end)));
    if (this.#isRefundAsked) return true;
    const status = this.#status;
    if (!status) return false;
    // Middleware may drop a denial, and serve the request after all.
    if (this.isDenied && status >= 300) return true;
    if (this.isAbandoned) return false;
    return (await Promise.all(this.#rules!.map((rule) => rule(status)))).includes(true);
  }
}
