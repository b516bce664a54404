import type { Problem } from "./schema.js";
/** A call failed. Repeating it unchanged won't help, unless this is an `UnavailableError`. */
export declare class KeyledgerError extends Error {
	name: string;
	/** The HTTP status, or 0 if there was no response. */
	readonly status: number;
	/**
	 * The server's error code, or `unreachable`, `tls_error`, `invalid_response`, `token_lost`,
	 * `incomplete_export`, `unknown_environment` or `refund_failed`.
	 */
	readonly code: string;
	/** Distinguishes conflicts, for example `key_revoked`. */
	readonly rule: Problem["rule"];
	readonly requestId: string | undefined;
	/** The invalid fields of a 400 response. */
	readonly errors: NonNullable<Problem["errors"]>;
	constructor(status: number, problem: Partial<Problem>, cause?: unknown);
}
/**
 * No response, or 408, 502 to 504, 520 to 524 or 530, after all retries. A change may have been
 * made.
 */
export declare class UnavailableError extends KeyledgerError {
	name: string;
	/** Repeat the call with this `idempotencyKey`, and the change is made at most once. */
	idempotencyKey: string | undefined;
}
