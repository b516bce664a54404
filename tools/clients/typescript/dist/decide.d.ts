import type { VerifyOptions } from "./client.js";
import type { TokenPlace } from "./token-places.js";
type Check = Omit<VerifyOptions, "answer">;
/** Any other option of `POST /v1/verify` is passed on. `R` is the framework's request. */
export interface GuardOptions<R> extends Check {
	/** Required, because a check without it accepts the keys of every workspace. */
	workspace: string;
	/** Options that depend on the request, such as `resource`, `cost` or `ip`. They take priority. */
	check?: (request: R) => Check | Promise<Check>;
	/** Finds the token. Default: `Authorization: Bearer`, or `X-Api-Key`. */
	token?: (request: R) => string | null | undefined | Promise<string | null | undefined>;
	/**
	 * Further places for the token, as in the workspace's `tokenFrom`. Not with `token`. Default:
	 * those of the request's earlier guard.
	 */
	tokenFrom?: readonly TokenPlace[] | undefined;
	/**
	 * The statuses of responses whose check is refunded, such as `(status) => status >= 500`. With
	 * several guards, set it on the first: the checks of earlier guards can't be refunded. A later
	 * guard's denial or failure is always refunded. The client needs a `token`. An empty list is
	 * enough for `refundRequest`.
	 */
	refundOn?: readonly number[] | ((status: number) => boolean | Promise<boolean>) | undefined;
	/** How many reverse proxies append to `X-Forwarded-For`. Next.js isn't one. Default: 0. */
	proxies?: number | undefined;
	/** During an outage, respond 503 (`deny`, the default), or run the handler without a key. */
	onUnavailable?: "deny" | "allow" | undefined;
	/**
	 * Answer CORS preflights (`answer`, the default), or pass them on without a key. Anyone can send
	 * one, so with `pass` the application must answer it without doing any work.
	 */
	preflight?: "answer" | "pass" | undefined;
	/**
	 * Called when a check fails, as opposed to being denied, and once a minute if the workspace
	 * lacks `environment` or refunds fail. Default: `console.error`.
	 */
	onError?: (error: unknown, request: R) => unknown;
}
export {};
