import type { Keyledger } from "./client.js";
import type { GuardOptions } from "./decide.js";
import type { VerifyAllowed } from "./schema.js";
export interface NodeRequest {
	method?: string | undefined;
	url?: string | undefined;
	headers: Record<string, string | string[] | undefined>;
	socket?: {
		remoteAddress?: string | undefined;
	};
}
export interface NodeResponse {
	statusCode: number;
	getHeader?(name: string): unknown;
	setHeader(name: string, value: string): unknown;
	end(body: string): unknown;
}
export interface FastifyReplyLike {
	raw?: {
		statusCode: number;
	};
	code(status: number): unknown;
	getHeader?(name: string): unknown;
	headers(headers: Record<string, string>): unknown;
	send(body: unknown): unknown;
}
export interface HonoContextLike {
	req: {
		raw: Request;
	};
	res?: Response;
	finalized?: boolean;
	executionCtx?: unknown;
	env: unknown;
	header(name: string, value: string): void;
	newResponse(body: string | null, init: Response): Response;
}
/**
 * The verified key of an Express or Fastify request, or of a Hono context. Null when failing open,
 * for a preflight with `preflight: "pass"`, and on routes without a guard.
 */
export declare function keyOf(request: object): VerifyAllowed | null;
/**
 * Refunds the checks of a request (in Hono, of a context), as when a stream fails after its 200.
 * That happens in the background, and only once. Returns false if none of the request's guards has
 * `refundOn`, which may be an empty list, or if the same object has been billed several times.
 */
export declare function refundRequest(request: object): boolean;
/** Wraps a Fetch-style handler (Workers, Next.js, Bun, Deno). Further arguments are passed on. */
export declare function guard<R extends Request = Request, Rest extends unknown[] = []>(client: Keyledger, options: GuardOptions<R>, handler: (request: R, key: VerifyAllowed | null, ...rest: Rest) => Response | Promise<Response>): (request: R, ...rest: Rest) => Promise<Response>;
/** Middleware for Express and Connect. */
export declare function expressGuard<R extends NodeRequest>(client: Keyledger, options: GuardOptions<R>): (request: R, response: NodeResponse, next: (error?: unknown) => void) => void;
/** In the options of a Fastify route, TypeScript infers `never` for a hook's request. */
type Inferred<R> = [R] extends [never] ? NodeRequest : R;
/** An `onRequest` or `preHandler` hook for Fastify. */
export declare function fastifyGuard<R extends NodeRequest>(client: Keyledger, options: GuardOptions<R>): (request: Inferred<R>, reply: FastifyReplyLike, done: (error?: Error) => void) => void;
/** Middleware for Hono. */
export declare function honoGuard<C extends HonoContextLike>(client: Keyledger, options: GuardOptions<C>): (context: C, next: () => Promise<void>) => Promise<Response | void>;
export {};
