// Adapters for frameworks. Their types are structural, so that none of them is a dependency.
import type { Keyledger } from "./client.js";
import type { Decision, GuardOptions } from "./decide.js";
import { decider, setHeaders } from "./decide.js";
import type { Incoming } from "./incoming.js";
import { isBun } from "./runtime.js";
import type { VerifyAllowed } from "./schema.js";
import { Slots } from "./slots.js";
import { Visit } from "./visit.js";
import { outlast, watchResponse } from "./watch.js";

export interface NodeRequest {
  method?: string | undefined;
  url?: string | undefined;
  headers: Record<string, string | string[] | undefined>;
  socket?: { remoteAddress?: string | undefined };
}

export interface NodeResponse {
  statusCode: number;
  getHeader?(name: string): unknown;
  setHeader(name: string, value: string): unknown;
  end(body: string): unknown;
}

export interface FastifyReplyLike {
  raw?: { statusCode: number };
  code(status: number): unknown;
  getHeader?(name: string): unknown;
  headers(headers: Record<string, string>): unknown;
  send(body: unknown): unknown;
}

export interface HonoContextLike {
  req: { raw: Request };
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
export function keyOf(request: object): VerifyAllowed | null {
  return Slots.key(request);
}

/**
 * Refunds the checks of a request (in Hono, of a context), as when a stream fails after its 200.
 * That happens in the background, and only once. Returns false if none of the request's guards has
 * `refundOn`, which may be an empty list, or if the same object has been billed several times.
 */
export function refundRequest(request: object): boolean {
  // A handler may have a framework's wrapper of the object that the guard saw.
  const { raw, req } = Object(request) as { raw?: unknown; req?: { raw?: unknown } };
  const own = Slots.soleVisit(request);
  const visit = own === undefined ? Slots.soleVisit(raw ?? req?.raw) : own;
  if (!visit?.wantsReceipts) return false;
  visit.refundNow();
  return true;
}

/** Wraps a Fetch-style handler (Workers, Next.js, Bun, Deno). Further arguments are passed on. */
export function guard<R extends Request = Request, Rest extends unknown[] = []>(
  client: Keyledger,
  options: GuardOptions<R>,
  handler: (request: R, key: VerifyAllowed | null, ...rest: Rest) => Response | Promise<Response>,
): (request: R, ...rest: Rest) => Promise<Response> {
  const decide = decider(client, options);
  return async (request, ...rest) => {
    const visit = fetchVisit(request, rest[0], decide);
    const isOutermost = !visit.isWatched;
    visit.isWatched = true;
    let isLent = false;
    let status: number | undefined = 500;
    try {
      const decision = await decide(request, fromFetch(request, rest[0]), visit);
      isLent = decision.allowed && lend(request, visit);
      if (visit.refunds) visit.outlast = (refunds) => outlast(refunds, () => rest);
      const response = decision.allowed
        ? withLimits(await handler(request, decision.key, ...rest), decision.headers, visit)
        : new Response(decision.body, decision);
      status = response?.status;
      return response;
    } finally {
      if (isLent) takeBack(request, visit);
      noteHangUp(visit, request, status);
      if (isOutermost) visit.end(status);
      if (visit.refunds) visit.outlast?.(visit.refunds);
    }
  };
}

// A handler that passes the request's signal on, as a proxy does, fails when the client hangs up.
// If that were refunded, any client could get its work for free. A deadline is no hang-up.
// Each guard says what it sees, because the outermost may be that of Express, which has no signal.
function noteHangUp(visit: Visit, request: Request, status: number | undefined): void {
  // Some runtimes create the signal only on demand, at a cost.
  const signal = visit.refunds && status! >= 400 ? request.signal : undefined;
  visit.isAbandoned = Boolean(signal?.aborted) && signal!.reason?.name !== "TimeoutError";
}

function withLimits(response: Response, headers: Record<string, string>, visit: Visit): Response {
  const names = Object.keys(headers);
  // A WebSocket upgrade can't be copied, and Bun's has no response at all.
  if (names.length === 0 || !(response?.status >= 200)) return response;
  // Bun chooses a missing Content-Type when it sends the body. In a copy, that is only a stream.
  // A response without a body is still copied, because the handler may return it again.
  const hasBody = response.status !== 204 && Math.floor(response.status / 100) !== 3;
  const isUntyped = isBun && hasBody && !response.headers.has("content-type");
  // Elsewhere, the headers of a fetched response or a redirect are immutable.
  const own = isUntyped ? response : new Response(response.body, response);
  // A response that the handler has fetched may state the limits of an upstream service.
  for (const name of names) own.headers.set(name, visit.headers![name]!);
  return own;
}

/** Middleware for Express and Connect. */
export function expressGuard<R extends NodeRequest>(client: Keyledger, options: GuardOptions<R>) {
  const decide = decider(client, options);
  return (request: R, response: NodeResponse, next: (error?: unknown) => void): void => {
    const visit = nodeVisit(request, response);
    if (options.refundOn) watchResponse(response, visit);
    const outgoing = response as { writableEnded?: boolean };
    const hadEnded = outgoing.writableEnded;
    decide(request, fromNode(request), visit)
      .then((decision) => {
        // Other middleware may have answered during the check. After a timeout's error, the handler
        // has nothing left to do, but after a 202 it has.
        const isAnswered = outgoing.writableEnded && !hadEnded;
        if (isAnswered && (!decision.allowed || response.statusCode >= 400)) return;
        const own = (name: string) => response.getHeader?.(name);
        const set = (name: string, value: string) => response.setHeader(name, value);
        if (!isAnswered) setHeaders(decision, own, set);
        if (decision.allowed) {
          Slots.setKey(request, decision.key);
          return next();
        }
        response.statusCode = decision.status;
        response.end(decision.body ?? "");
      })
      .catch(next);
  };
}

/** In the options of a Fastify route, TypeScript infers `never` for a hook's request. */
type Inferred<R> = [R] extends [never] ? NodeRequest : R;

/** An `onRequest` or `preHandler` hook for Fastify. */
export function fastifyGuard<R extends NodeRequest>(client: Keyledger, options: GuardOptions<R>) {
  const decide = decider(client, options);
  return (request: Inferred<R>, reply: FastifyReplyLike, done: (error?: Error) => void): void => {
    // Express middleware in the same application sees only Node's own objects.
    const visit = nodeVisit((request as { raw?: object }).raw ?? request, reply.raw ?? reply);
    if (options.refundOn && reply.raw) watchResponse(reply.raw, visit);
    decide(request as R, fromNode(request), visit)
      .then((decision) => {
        const headers: Record<string, string> = {};
        const own = (name: string) => reply.getHeader?.(name);
        setHeaders(decision, own, (name, value) => (headers[name] = value));
        reply.headers(headers);
        if (decision.allowed) {
          Slots.setKey(request, decision.key);
          return done();
        }
        reply.code(decision.status);
        // Given a string, Fastify would add a charset to the Content-Type.
        reply.send(decision.body === null ? undefined : new TextEncoder().encode(decision.body));
      })
      .catch(done);
  };
}

/** Middleware for Hono. */
export function honoGuard<C extends HonoContextLike>(client: Keyledger, options: GuardOptions<C>) {
  const decide = decider(client, options);
  return async (context: C, next: () => Promise<void>): Promise<Response | void> => {
    const { raw } = context.req;
    // Middleware may replace the Request, and a handler may pass it to another application.
    const earlier = Slots.visit(context);
    // Middleware may drop a denial or a failure and try again. That status must not decide twice.
    const visit = earlier && !earlier.hasEnded ? earlier : fetchVisit(raw, context.env, decide);
    Slots.setVisit(context, visit);
    const isOutermost = !visit.isWatched;
    visit.isWatched = true;
    let isLent = false;
    let status: number | undefined = 500;
    try {
      const decision = await decide(context, fromFetch(raw, context.env), visit);
      if (visit.refunds) {
        visit.outlast = (refunds) => outlast(refunds, () => [context.executionCtx]);
      }
      if (!decision.allowed) {
        status = decision.status;
        return honoDenial(context, decision);
      }
      Slots.setKey(context, decision.key);
      isLent = lend(raw, visit);
      Slots.noteVisit(raw, visit);
      await next();
      for (const name of Object.keys(decision.headers)) context.header(name, visit.headers![name]!);
      status = context.finalized === false ? undefined : context.res?.status;
    } finally {
      if (isLent) takeBack(raw, visit);
      noteHangUp(visit, raw, status);
      if (isOutermost && status !== undefined) visit.end(status);
      // Middleware that calls guards one after the other has no response yet: the last one sees it.
      else if (isOutermost) visit.isWatched = false;
      if (visit.refunds) visit.outlast?.(visit.refunds);
    }
  };
}

function honoDenial(context: HonoContextLike, decision: Decision & { allowed: false }): Response {
  const { status, body } = decision;
  const headers: [string, string][] = [];
  const own = (name: string) => context.res?.headers.get(name);
  setHeaders(decision, own, (name, value) => headers.push([name, value]));
  // Hono lets the headers of the context override those of a returned response.
  for (const [name, value] of headers) context.header(name, value);
  // Unlike a plain Response, this keeps the headers that earlier middleware has set.
  return context.newResponse(body, new Response(null, { status, headers }));
}

// An application that runs a request again, with another response, makes a new request.
function nodeVisit(request: object, response: object): Visit {
  const earlier = Slots.visit(request);
  if (earlier?.owner === response) return earlier;
  const visit = new Visit(response, earlier);
  Slots.setVisit(request, visit);
  return visit;
}

function fetchVisit(request: Request, second: unknown, guard: object): Visit {
  const earlier = earlierVisit(request, second);
  return earlier?.admits(guard) ? earlier : new Visit(guard, earlier);
}

function earlierVisit(request: Request, second: unknown): Visit | undefined {
  const own = Slots.visit(request);
  const incoming = (second as Connection | undefined)?.incoming;
  if (own || !incoming || typeof incoming !== "object") return own;
  // Behind an Express guard, @hono/node-server has made its Request from Node's, and keeps that
  // under a symbol. A sub-request may get the same second argument, but lacks the symbol.
  const outer = Slots.visit(incoming);
  const holdsIt = (symbol: symbol) => Reflect.get(request, symbol) === incoming;
  return outer && Object.getOwnPropertySymbols(request).some(holdsIt) ? outer : undefined;
}

// A Request can be used again, so it has the visit only while the guard's handler runs.
function lend(request: Request, visit: Visit): boolean {
  if (Slots.visit(request) === visit) return false;
  Slots.setVisit(request, visit);
  return true;
}

function takeBack(request: Request, visit: Visit): void {
  if (Slots.visit(request) === visit) Slots.setVisit(request, undefined);
}

function fromNode(request: NodeRequest): Incoming {
  const { method, headers, socket } = request;
  const header = (name: string) => {
    const value = headers[name]?.toString();
    return value && name === "authorization" ? withRepeats(value, request) : value;
  };
  return { method, header, peer: socket?.remoteAddress, request };
}

// Node keeps only the first Authorization. A value that the application has put there stands alone.
function withRepeats(authorization: string, request: object): string {
  type Raw = { rawHeaders?: string[]; raw?: Raw };
  const lines = (request as Raw).rawHeaders ?? (request as Raw).raw?.rawHeaders ?? [];
  let joined = "";
  for (let at = 0; at < lines.length; at += 2) {
    if (!/^authorization$/i.test(lines[at]!)) continue;
    if (!joined && lines[at + 1] !== authorization) break;
    joined = joined ? `${joined}, ${lines[at + 1]}` : authorization;
  }
  return joined || authorization;
}

// A Request has no address. Deno, Bun and @hono/node-server pass it in the second argument.
interface Connection {
  remoteAddr?: { hostname?: string };
  requestIP?(request: Request): { address: string } | null;
  incoming?: NodeRequest;
}

function fromFetch(request: Request, second: unknown): Incoming {
  const connection = (second ?? {}) as Connection;
  const peer =
    connection.remoteAddr?.hostname ??
    connection.requestIP?.(request)?.address ??
    connection.incoming?.socket?.remoteAddress;
  return { method: request.method, header: (name) => request.headers.get(name), peer, request };
}
