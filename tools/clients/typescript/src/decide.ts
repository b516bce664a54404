// The part of the middleware that all frameworks share.
import { checkCallbacks, optionsIn, refuseFunctions, refuseGenerator } from "./callbacks.js";
import type { Keyledger, Verdict, VerifyOptions } from "./client.js";
import { lacksKey } from "./client.js";
import { KeyledgerError, UnavailableError } from "./errors.js";
import type { Incoming } from "./incoming.js";
import { addressOf, isPreflight, originOf } from "./incoming.js";
import { refundReporter, REPORT_INTERVAL_MS, ruleOf } from "./refund-policy.js";
import type { VerifyAllowed } from "./schema.js";
import { Slots } from "./slots.js";
import type { TokenPlace } from "./token-places.js";
import { bounded, TokenPlaces } from "./token-places.js";
import type { Visit } from "./visit.js";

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

/** @internal */
export type Decision = {
  headers: Record<string, string>;
  isPreflight?: boolean;
  /** Whether an earlier guard of the request has set its headers. */
  isLater?: boolean;
} & (
  | { allowed: true; key: VerifyAllowed | null }
  | { allowed: false; status: number; body: string | null }
);

const OWN_SPELLINGS = new Map([["refundon", "refundOn"], ["tokenfrom", "tokenFrom"]]);

const WITHOUT_KEY: Decision = { allowed: true, key: null, headers: {} };

// Any page may send its request, which is then checked. Credentials aren't allowed, so no cookies
// come with it. The wildcard doesn't cover Authorization, and older browsers don't know it.
function preflightAnswer(further: string[]): Decision {
  const names = merged("Authorization, Content-Type, X-Api-Key", further);
  const headers = {
    "Access-Control-Allow-Origin": "*",
    "Access-Control-Allow-Methods": "GET, HEAD, POST, PUT, PATCH, DELETE, *",
    "Access-Control-Allow-Headers": `${names}, *`,
    "Access-Control-Max-Age": "600",
  };
  return { allowed: false, status: 204, body: null, headers, isPreflight: true };
}

/** Adds the names that a header's list lacks. */
function merged(list: string, names: string[]): string {
  for (const name of names) {
    if (!list.toLowerCase().split(/ *, */).includes(name.toLowerCase())) list += `, ${name}`;
  }
  return list;
}

const LIST_HEADER = /^(vary|access-control-expose-headers)$/i;

/**
 * Sets the decision's headers, given those that the application has set. Its lists are extended,
 * and in a preflight's response its CORS policy stays.
 * @internal
 */
export function setHeaders(
  decision: Decision, own: (name: string) => unknown, set: (name: string, value: string) => unknown,
): void {
  for (const name of Object.keys(decision.headers)) {
    const value = decision.headers[name]!;
    const earlier = decision.isPreflight || LIST_HEADER.test(name) ? own(name) ?? null : null;
    if (decision.isPreflight && earlier !== null) continue;
    if (earlier && decision.isLater) set(name, merged(`${earlier}`, value.split(/ *, */)));
    else set(name, earlier ? `${earlier}, ${value}` : value);
  }
}

/**
 * Returns a function that decides about one request, and never rejects.
 * @internal
 */
export function decider<R>(client: Keyledger, options: GuardOptions<R>) {
  const {
    check, token: findToken, proxies = 0, preflight = "answer", onUnavailable, onError,
    tokenFrom, refundOn, ...fixed
  } = options;
  checkCallbacks({ check, token: findToken, onError });
  refuseFunctions(fixed);
  for (const [name, value] of Object.entries(fixed)) {
    // As a field of the check, it would make every request fail.
    const meant = OWN_SPELLINGS.get(name.replace(/[^a-z]/gi, "").toLowerCase());
    if (meant) throw new TypeError(`${name} is not an option: write ${meant}`);
    if (typeof value === "function") console.warn(`keyledger: the guard never calls ${name}`);
  }
  if (!fixed.workspace) throw new TypeError("workspace is required");
  if (!Number.isInteger(proxies) || proxies < 0) throw new TypeError("proxies must be a count");
  if (preflight !== "answer" && preflight !== "pass") {
    throw new TypeError('preflight must be "answer" or "pass"');
  }
  if (findToken && tokenFrom) throw new TypeError("token and tokenFrom exclude each other");
  const ownPlaces = new TokenPlaces(tokenFrom ?? []);
  const onPreflight = preflight === "pass" ? WITHOUT_KEY : preflightAnswer(ownPlaces.headerNames);
  const rule = ruleOf(refundOn);
  if (rule && lacksKey(client)) {
    throw new TypeError("refundOn needs a client with a key of its own, even on a trusted network");
  }
  const reportRefund = refundReporter<R>((error, request) => {
    report(error, request).catch(console.error);
  });

  // A callback's own call may time out while checks work, so only a failed check may fail open.
  async function resultOf<T>(callback: () => T, token = ""): Promise<Awaited<T>> {
    try {
      return await callback();
    } catch (error) {
      if (!(error instanceof UnavailableError) || onUnavailable !== "allow") throw error;
      await client.verify(token, { workspace: fixed.workspace, cost: 0 });
      throw new KeyledgerError(0, { detail: "a callback failed, although checks work" }, error);
    }
  }

  async function decide(request: R, incoming: Incoming, visit: Visit): Promise<Decision> {
    try {
      Slots.noteVisit(request as object, visit);
      if (rule) visit.addRule(rule, (cause) => reportRefund(cause, request));
      if (tokenFrom) visit.places = ownPlaces;
      const places = findToken ? ownPlaces : visit.places ?? ownPlaces;
      const found = findToken
        ? await resultOf(() => findToken(request))
        : places.inHeaders(incoming);
      // A browser's preflight has the request's URL, so a token in the query doesn't count here.
      if (!found && isPreflight(incoming)) return onPreflight;
      const token = bounded(places.withQuery(found ?? "", incoming));
      const own = check ? optionsIn(await resultOf(() => check(request), token)) : undefined;
      const seen = { ip: addressOf(incoming, proxies), origin: originOf(incoming) };
      const asked: VerifyOptions = Object.assign(seen, fixed, own);
      asked.workspace ??= fixed.workspace;
      asked.answer = true;
      const { workspace } = asked;
      const paid = visit.paid(client, token, workspace);
      const receipt = visit.wantsReceipts;
      let verdict: Verdict = await (paid || receipt
        ? client.verify(token, asked, { ...(paid && { paid }), ...(receipt && { receipt }) })
        : client.verify(token, asked));
      if (verdict.valid) {
        const { keyId, meters } = verdict;
        const payment = { client, token, workspace, keyId, units: asked.cost ?? 1, meters };
        visit.addPayment(payment);
        const hasSpent = payment.units > (paid?.keyId === payment.keyId ? paid?.units ?? 0 : 0);
        if (receipt) verdict = keepReceipt(verdict, hasSpent, visit, request);
      }
      const { answer } = verdict;
      if (!answer) throw new KeyledgerError(200, { detail: "the verdict has no answer" });
      visit.isDenied = !verdict.valid;
      const isLater = visit.headers !== undefined;
      visit.headers = isLater ? { ...visit.headers, ...answer.headers } : answer.headers;
      if (verdict.valid) return { allowed: true, key: verdict, headers: answer.headers, isLater };
      if (verdict.unknownEnvironment) reportEnvironment(asked, request);
      // The code tells a revoked key from an unknown one, which the workspace's errors may hide.
      const { "X-Keyledger-Code": _, ...headers } = answer.headers;
      return { ...answer, headers, allowed: false, isLater };
    } catch (error) {
      report(error, request).catch(console.error);
      visit.isDenied = !(error instanceof UnavailableError && onUnavailable === "allow");
      // Only an outage may fail open. A rejected credential of the application never does.
      if (!(error instanceof UnavailableError)) return failure(500, "internal");
      if (onUnavailable === "allow") return WITHOUT_KEY;
      return failure(503, "unavailable", { "Retry-After": "1" });
    }
  }

  /** Returns the verdict without its receipt, which the handler must not see. */
  function keepReceipt(
    verdict: VerifyAllowed & { receipt?: string }, hasSpent: boolean, visit: Visit, request: R,
  ): VerifyAllowed {
    const { receipt, ...key } = verdict;
    const failed = (cause: unknown) => reportRefund(cause, request);
    if (receipt || hasSpent) visit.addReceipt(client, receipt, failed);
    return key;
  }

  let reportedAt = -Infinity;

  // Every valid key is denied then, so each request would repeat the report.
  function reportEnvironment({ workspace, environment }: VerifyOptions, request: R): void {
    if (performance.now() - reportedAt < REPORT_INTERVAL_MS) return;
    reportedAt = performance.now();
    const detail = `the workspace "${workspace}" has no environment "${environment}"`;
    const error = new KeyledgerError(200, { code: "unknown_environment", detail });
    report(error, request).catch(console.error);
  }

  async function report(error: unknown, request: R): Promise<void> {
    if (onError) refuseGenerator("onError", await onError(error, request));
    else console.error("keyledger:", error);
  }

  return decide;
}

function failure(status: number, code: string, more: Record<string, string> = {}): Decision {
  const body = JSON.stringify({ status, code, title: "The API key could not be checked" });
  const headers = { "Content-Type": "application/problem+json", "Cache-Control": "no-store" };
  return { allowed: false, status, headers: { ...headers, ...more }, body };
}
