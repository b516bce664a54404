import type * as api from "./schema.js";
import type { CallOptions, CheckOptions, ClientOptions, Query, RequestOptions } from "./transport.js";
import type { UsageExport } from "./usage.js";
export type Verdict = api.VerifyAllowed | api.VerifyDenied;
export type VerifyOptions = Omit<api.VerifyRequest, "token">;
export type RefundedCheck = {
	keyId: string;
	refunded: number;
};
/** `token` can be null only if you passed an `idempotencyKey`, and the call was a repeat. */
export type Issued<Options> = api.KeyAndToken & ("idempotencyKey" | "headers" extends Exclude<"idempotencyKey" | "headers", keyof Options> ? {
	token: string;
} : unknown);
/** A client of one keyledger server or cluster. It caches nothing. */
export declare class Keyledger {
	#private;
	constructor(options: ClientOptions);
	/** Calls any route. Returns parsed JSON, a string for text, or else a `Uint8Array`. */
	call<T = unknown>(method: string, path: string, options?: CallOptions): Promise<T>;
	/** Yields the items of any list that has `nextCursor`, fetching pages as needed. */
	paginate<T = unknown>(path: string, query?: Query, options?: RequestOptions): AsyncGenerator<T, void, undefined>;
	/** Checks a token. A denial is a result with `valid: false`, not an error. */
	verify(token: string, check?: VerifyOptions, options?: CheckOptions): Promise<Verdict>;
	/**
	 * Takes back the check that gave this `receipt`, within ten minutes. A repeat refunds nothing
	 * more. After the error `check_not_recorded`, try again later. It ignores `signal`.
	 */
	refundCheck(receipt: string, options?: RequestOptions): Promise<RefundedCheck>;
	/**
	 * Waits until the guards' refunds have succeeded or finally failed. Returns false if some are
	 * still open after `timeout` milliseconds. Call it after closing your server.
	 */
	waitForRefunds(timeout?: number): Promise<boolean>;
	/**
	 * Takes units from the quota of a key or account after the work is done, even below zero.
	 * It ignores `signal`, so a client that hangs up still pays.
	 */
	charge(id: string, charge: api.ChargeKey, options?: RequestOptions): Promise<api.ChargeResult>;
	/** Gives back used units; `refunded` says how many. Like `charge`, it ignores `signal`. */
	refund(id: string, refund: api.ChargeKey, options?: RequestOptions): Promise<api.RefundResult>;
	/** Adds units to the quota of a key or account, without changing its limit. */
	credit(id: string, credit: api.CreditKey, options?: RequestOptions): Promise<api.Key>;
	readonly keys: {
		create: <Options extends RequestOptions = {}>(workspace: string, key: api.CreateKeyRequest, options?: Options) => Promise<Issued<Options>>;
		get: (id: string, options?: RequestOptions) => Promise<api.Key>;
		list: (workspace: string, query?: api.KeyQuery, options?: RequestOptions) => AsyncGenerator<api.Key, void, undefined>;
		/** Omitted fields stay as they are; null clears a field. */
		update: (id: string, patch: api.KeyPatch, options?: RequestOptions) => Promise<api.Key>;
		/** Looks up IDs and tokens, up to 1,000, without counting a check. */
		find: (workspace: string, texts: string[], options?: RequestOptions) => Promise<api.FoundKeys>;
		/** Sets `suspended` or `expiresAt` for up to 1,000 `ids`: for all of them, or for none. */
		updateMany: (workspace: string, change: api.UpdateKeysRequest, options?: RequestOptions) => Promise<api.UpdatedKeys>;
		rotate: <Options extends RequestOptions = {}>(id: string, rotation?: api.RotateKeyRequest, options?: Options) => Promise<Issued<Options>>;
		suspend: (id: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<api.Key>;
		resume: (id: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<api.Key>;
		revoke: (id: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<api.RevokedKey>;
	};
	/** `owner` is your own ID of the customer. Every key of that owner belongs to them. */
	readonly customers: {
		/** Creates, changes or reopens a customer. Omitted fields stay; null clears a field. */
		set: (workspace: string, owner: string, fields?: api.CustomerPatch, options?: RequestOptions) => Promise<api.Customer>;
		get: (workspace: string, owner: string, options?: RequestOptions) => Promise<api.Customer>;
		list: (workspace: string, query?: api.CustomerQuery, options?: RequestOptions) => AsyncGenerator<api.Customer, void, undefined>;
		/** Like `set`, but never creates or reopens a customer. */
		update: (workspace: string, owner: string, patch: api.CustomerPatch, options?: RequestOptions) => Promise<api.Customer>;
		suspend: (workspace: string, owner: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<api.Customer>;
		resume: (workspace: string, owner: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<api.Customer>;
		/** Revokes their keys, and ends their billing period. */
		close: (workspace: string, owner: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<api.Customer>;
		/** Negative `units` undo a credit. */
		credit: (workspace: string, owner: string, credit: api.CreditKey, options?: RequestOptions) => Promise<api.Customer>;
		/** Ignores `signal`, so a client that hangs up still pays. */
		charge: (workspace: string, owner: string, charge: api.ChargeKey, options?: RequestOptions) => Promise<api.ChargeResult>;
		/** Ignores `signal`. `refunded` says how many units were given back. */
		refund: (workspace: string, owner: string, refund: api.ChargeKey, options?: RequestOptions) => Promise<api.RefundResult>;
		/** Returns their statements, newest first. */
		statements: (workspace: string, owner: string, query?: api.CustomerStatementQuery, options?: RequestOptions) => Promise<api.StatementList>;
	};
	readonly statements: {
		/**
		 * Returns the statements of all customers, or throws: you never get a part of them.
		 * `{ endedAfter: undefined }`, as in a billing job's first run, returns all final statements.
		 */
		list: (workspace: string, query?: api.StatementQuery, options?: RequestOptions) => Promise<api.StatementList>;
	};
	/** The keys in an account share its limits, and are denied while it is suspended. */
	readonly accounts: {
		create: (workspace: string, account: api.CreateAccount, options?: RequestOptions) => Promise<api.Key>;
		get: (id: string, options?: RequestOptions) => Promise<api.Key>;
		list: (workspace: string, query?: api.KeyQuery, options?: RequestOptions) => AsyncGenerator<api.Key, void, undefined>;
		update: (id: string, patch: api.KeyPatch, options?: RequestOptions) => Promise<api.Key>;
		suspend: (id: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<api.Key>;
		resume: (id: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<api.Key>;
	};
	/** A plan holds the limits of all keys and accounts that name it. */
	readonly plans: {
		create: (workspace: string, plan: api.NewPlan, options?: RequestOptions) => Promise<api.Plan>;
		get: (workspace: string, slug: string, options?: RequestOptions) => Promise<api.Plan>;
		list: (workspace: string, query?: Query, options?: RequestOptions) => AsyncGenerator<api.Plan, void, undefined>;
		/** Omitted fields stay as they are; null removes a limit. */
		update: (workspace: string, slug: string, patch: api.PlanPatch, options?: RequestOptions) => Promise<api.Plan>;
		delete: (workspace: string, slug: string, remarks?: api.Remarks, options?: RequestOptions) => Promise<void>;
	};
	readonly usage: {
		/** Returns one page of keys, owners or accounts, ordered by their usage. */
		rank: (workspace: string, query?: api.UsageQuery, options?: RequestOptions) => Promise<api.UsageRanking>;
		/** Returns all rows of a period, or throws: you never get a part of an export. */
		export: (workspace: string, query: api.UsageExportQuery, options?: RequestOptions) => Promise<UsageExport>;
		/** Awaits `visit` for each row as it arrives. Discard the rows if this throws. */
		stream: (workspace: string, query: api.UsageExportQuery, visit: (row: api.UsageRow) => unknown, options?: RequestOptions) => Promise<api.UsageTotals>;
		/** Says why and since when the checks of an `account`, `owner` or `key` are refused. */
		refusals: (workspace: string, query: api.RefusalQuery, options?: RequestOptions) => Promise<api.RefusalCauses>;
	};
	readonly portal: {
		/** Changes the given settings of a workspace's portal, such as `brand`; null clears one. */
		update: (workspace: string, portal: api.PortalSettings, options?: RequestOptions) => Promise<api.PortalSettings>;
	};
	readonly portalSessions: {
		/** Lets the customer `owner` manage their own keys, on the page at the result's `url`. */
		create: (workspace: string, session: api.NewPortalSession, options?: RequestOptions) => Promise<api.PortalSession>;
	};
}
