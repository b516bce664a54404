export interface ClientOptions {
	/** The server, or several nodes, the nearest first: after a failure, the next one is asked. */
	url: string | readonly string[];
	/** The application's own key. Checks from a trusted network need none, but refunds do. */
	token?: string | undefined;
	/** Milliseconds for each attempt. Default: 2000. */
	timeout?: number | undefined;
	/** Attempts after the first. Default: 2, or enough to ask every node. */
	retries?: number | undefined;
	/** Returns the W3C `traceparent` header for a call. A change is recorded with its trace ID. */
	traceparent?: (() => string | null | undefined | Promise<string | null | undefined>) | undefined;
	fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
	/**
	 * Whether concurrent checks share requests. Default: only through `nodeFetch`, or the runtime's
	 * own `fetch`. Set it to true only if your `fetch` treats all callers alike: a batch is
	 * sent in the asynchronous context of one of them.
	 */
	batch?: boolean | undefined;
}
export interface RequestOptions extends Pick<ClientOptions, "timeout" | "retries"> {
	/** Makes a change at most once across calls. Default: a new key for each call. */
	idempotencyKey?: string | undefined;
	/** The revision that the change applies to; any other gives status 412. */
	ifMatch?: number | undefined;
	headers?: Record<string, string> | undefined;
	signal?: AbortSignal | undefined;
}
/** An allowed check that the same incoming request has already passed. */
export interface Paid {
	keyId: string;
	units: number;
	/** The `meters` of its verdict. */
	meters?: Record<string, number> | undefined;
}
export interface CheckOptions extends RequestOptions {
	/** For that key, the check takes no rate limit, and spends only its cost beyond these units. */
	paid?: Paid | undefined;
	/** Asks for the verdict's `receipt`, which `refundCheck` takes. */
	receipt?: boolean | undefined;
}
export type Query = Record<string, string | number | boolean | string[] | null | undefined>;
export interface CallOptions extends CheckOptions {
	query?: Query | undefined;
	body?: unknown;
	/** Reads a successful response itself. The call is not retried after that. */
	consume?: ((response: Response) => Promise<unknown>) | undefined;
}
