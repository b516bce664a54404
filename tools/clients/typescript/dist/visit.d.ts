import type { Keyledger } from "./client.js";
import type { Rule } from "./refund-policy.js";
import type { Paid } from "./transport.js";
export interface Payment extends Paid {
	client: Keyledger;
	token: string;
	workspace: string;
}
type Failed = (cause: unknown) => void;
export declare class Visit {
	#private;
	/** The Node response, or the guard that began the visit. Either tells a reused request apart. */
	readonly owner: object | undefined;
	/** Whether a guard will pass the response's status to `end`. */
	isWatched: boolean;
	/** The headers of all verdicts so far. The latest value of each counts. */
	headers: Record<string, string> | undefined;
	/** Whether the latest guard has denied the request, or failed. */
	isDenied: boolean;
	/** Whether the client's hang-up has cancelled the handler, whose status is then no failure. */
	isAbandoned: boolean;
	/** Keeps a worker running until the promise has settled. */
	outlast: ((refunds: Promise<unknown>) => void) | undefined;
	/** Settles when no refund is left to send. Never rejects. */
	refunds: Promise<unknown> | undefined;
	/** A request that has to pay again still has its token where the `earlier` visit found it. */
	constructor(owner: object, earlier: Visit | undefined);
	get wantsReceipts(): boolean;
	get hasEnded(): boolean;
	/**
	 * Whether a guard that is given the same `Request` belongs to this visit. A handler may pass its
	 * `Request` on for each item of a batch, so a guard that is reached again begins a new one.
	 */
	admits(guard: object): boolean;
	addRule(rule: Rule, failed: Failed): void;
	/** Another client may ask another ledger, so this one's own payment is the better guess. */
	paid(client: Keyledger, token: string, workspace: string): Paid | undefined;
	addPayment(payment: Payment): void;
	/** For a check that spent units. It may also have outlasted the response. */
	addReceipt(client: Keyledger, receipt: string | undefined, failed: Failed): void;
	/** Refunds the checks so far, and any later ones, whatever the status is. */
	refundNow(): void;
	/** Only the first call counts. Without a status, nothing is refunded. */
	end(status: number | undefined): void;
}
export {};
