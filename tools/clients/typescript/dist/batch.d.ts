import type { Receiver, ResponseHeaders } from "./post.js";
export declare const LINES = "application/x-ndjson";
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
export declare class Batch implements Receiver {
	#private;
	/**
	 * `isTrusted` says that the node has answered its latest batch. `report` learns whether this one
	 * gets through, unless the checks are cancelled before that.
	 */
	constructor(checks: Pending[], isTrusted: boolean, report: (worked: boolean) => void);
	onStart(abort: () => void): void;
	onHead(status: number, headers: ResponseHeaders): void;
	onData(chunk: Uint8Array): void;
	onEnd(): void;
	onError(cause: unknown): void;
}
export declare function isNetworkFailure(error: unknown): boolean;
