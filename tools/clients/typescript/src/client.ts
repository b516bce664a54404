import { refuseFunctions } from "./callbacks.js";
import { customerPath, readStatements, withFirstCursor } from "./customers.js";
import { KeyledgerError } from "./errors.js";
import { waitForPending } from "./refund-wait.js";
import type * as api from "./schema.js";
import type {
  CallOptions, CheckOptions, ClientOptions, Query, RequestOptions,
} from "./transport.js";
import { idempotencyKeyOf, REFUND_CHECK, Transport } from "./transport.js";
import type { UsageExport } from "./usage.js";
import { readUsage } from "./usage.js";

export type Verdict = api.VerifyAllowed | api.VerifyDenied;
export type VerifyOptions = Omit<api.VerifyRequest, "token">;
export type RefundedCheck = { keyId: string; refunded: number };
/** `token` can be null only if you passed an `idempotencyKey`, and the call was a repeat. */
export type Issued<Options> = api.KeyAndToken &
  ("idempotencyKey" | "headers" extends Exclude<"idempotencyKey" | "headers", keyof Options>
    ? { token: string }
    : unknown);

const keyPath = (id: string, action = "") => `/v1/keys/${encodeURIComponent(id)}${action}`;
const listPath = (workspace: string, list: string) =>
  `/v1/workspaces/${encodeURIComponent(workspace)}/${list}`;
const planPath = (workspace: string, slug: string) =>
  listPath(workspace, `plans/${encodeURIComponent(slug)}`);

// The client's own timeout suits checks, and would cut off the export of a large workspace.
const EXPORT_TIMEOUT = 300_000;
// The server waits up to 1.5 s for the check's node to report it.
const REFUND_TIMEOUT_MIN = 5000;

const keyless = new WeakSet<object>();

/**
 * False for a mock, and for a replaced method, which might add credentials.
 * @internal
 */
export function lacksKey(client: Keyledger): boolean {
  return keyless.has(client) && client.verify === verify && client.call === call;
}

/** A client of one keyledger server or cluster. It caches nothing. */
export class Keyledger {
  readonly #transport: Transport;
  readonly #refundTimeout: number;

  constructor(options: ClientOptions) {
    this.#transport = new Transport(options);
    if (this.#transport.lacksKey) keyless.add(this);
    this.#refundTimeout = Math.max(options.timeout ?? 0, REFUND_TIMEOUT_MIN);
  }

  /** Calls any route. Returns parsed JSON, a string for text, or else a `Uint8Array`. */
  call<T = unknown>(method: string, path: string, options: CallOptions = {}): Promise<T> {
    return this.#transport.call(method, path, options) as Promise<T>;
  }

  /** Yields the items of any list that has `nextCursor`, fetching pages as needed. */
  async *paginate<T = unknown>(
    path: string, query: Query = {}, options?: RequestOptions,
  ): AsyncGenerator<T, void, undefined> {
    for (;;) {
      type Page = { items: T[]; nextCursor: string | null };
      const page = await this.call<Page>("GET", path, { ...options, query });
      yield* page.items;
      if (!page.nextCursor) return;
      query = { ...query, cursor: page.nextCursor };
    }
  }

  /** Checks a token. A denial is a result with `valid: false`, not an error. */
  async verify(token: string, check: VerifyOptions = {}, options?: CheckOptions) {
    // A spread that is followed by a further member is several times slower.
    const body = Object.assign({}, check, { token });
    refuseFunctions(body);
    const verdict = await this.#post<Verdict>("/v1/verify", body, options);
    if (typeof verdict?.valid === "boolean") return verdict;
    throw new KeyledgerError(200, { detail: "the response is not a verdict; check the url" });
  }

  /**
   * Takes back the check that gave this `receipt`, within ten minutes. A repeat refunds nothing
   * more. After the error `check_not_recorded`, try again later. It ignores `signal`.
   */
  async refundCheck(receipt: string, options?: RequestOptions): Promise<RefundedCheck> {
    const timeout = options?.timeout ?? this.#refundTimeout;
    const uncancelled = { ...options, timeout, signal: undefined };
    const result = await this.#post<RefundedCheck>(REFUND_CHECK, { receipt }, uncancelled);
    if (typeof result?.refunded === "number") return result;
    throw new KeyledgerError(200, { detail: "the response is not a refund; check the url" });
  }

  /**
   * Waits until the guards' refunds have succeeded or finally failed. Returns false if some are
   * still open after `timeout` milliseconds. Call it after closing your server.
   */
  waitForRefunds(timeout = 10_000): Promise<boolean> {
    return waitForPending(this, timeout);
  }

  /**
   * Takes units from the quota of a key or account after the work is done, even below zero.
   * It ignores `signal`, so a client that hangs up still pays.
   */
  charge(id: string, charge: api.ChargeKey, options?: RequestOptions) {
    const uncancelled = { ...options, signal: undefined };
    return this.#post<api.ChargeResult>(keyPath(id, ":charge"), charge, uncancelled);
  }

  /** Gives back used units; `refunded` says how many. Like `charge`, it ignores `signal`. */
  refund(id: string, refund: api.ChargeKey, options?: RequestOptions) {
    const uncancelled = { ...options, signal: undefined };
    return this.#post<api.RefundResult>(keyPath(id, ":refund"), refund, uncancelled);
  }

  /** Adds units to the quota of a key or account, without changing its limit. */
  credit(id: string, credit: api.CreditKey, options?: RequestOptions) {
    return this.#post<api.Key>(keyPath(id, ":credit"), credit, options);
  }

  readonly keys = {
    create: <Options extends RequestOptions = {}>(
      workspace: string, key: api.CreateKeyRequest, options?: Options,
    ) => this.#issue(listPath(workspace, "keys"), key, {}, options),
    get: (id: string, options?: RequestOptions) => this.call<api.Key>("GET", keyPath(id), options),
    list: (workspace: string, query?: api.KeyQuery, options?: RequestOptions) =>
      this.paginate<api.Key>(listPath(workspace, "keys"), query, options),
    /** Omitted fields stay as they are; null clears a field. */
    update: (id: string, patch: api.KeyPatch, options?: RequestOptions) =>
      this.call<api.Key>("PATCH", keyPath(id), { ...options, body: patch }),
    /** Looks up IDs and tokens, up to 1,000, without counting a check. */
    find: (workspace: string, texts: string[], options?: RequestOptions) =>
      this.#post<api.FoundKeys>(listPath(workspace, "keys:find"), { texts }, options),
    /** Sets `suspended` or `expiresAt` for up to 1,000 `ids`: for all of them, or for none. */
    updateMany: (workspace: string, change: api.UpdateKeysRequest, options?: RequestOptions) =>
      this.#post<api.UpdatedKeys>(listPath(workspace, "keys:update"), change, options),
    rotate: <Options extends RequestOptions = {}>(
      id: string, rotation: api.RotateKeyRequest = {}, options?: Options,
    ) => this.#issue(keyPath(id, ":rotate"), rotation, rotation, options),
    suspend: (id: string, remarks: api.Remarks = {}, options?: RequestOptions) =>
      this.#post<api.Key>(keyPath(id, ":suspend"), remarks, options),
    resume: (id: string, remarks: api.Remarks = {}, options?: RequestOptions) =>
      this.#post<api.Key>(keyPath(id, ":resume"), remarks, options),
    revoke: (id: string, remarks: api.Remarks = {}, options?: RequestOptions) =>
      this.#post<api.RevokedKey>(keyPath(id, ":revoke"), remarks, options),
  };

  /** `owner` is your own ID of the customer. Every key of that owner belongs to them. */
  readonly customers = {
    /** Creates, changes or reopens a customer. Omitted fields stay; null clears a field. */
    set: (
      workspace: string, owner: string, fields: api.CustomerPatch = {}, options?: RequestOptions,
    ) => this.#customer("PUT", workspace, owner, "", { ...options, body: fields }),
    get: (workspace: string, owner: string, options?: RequestOptions) =>
      this.#customer("GET", workspace, owner, "", options),
    list: (workspace: string, query?: api.CustomerQuery, options?: RequestOptions) =>
      this.paginate<api.Customer>(listPath(workspace, "customers"), query, options),
    /** Like `set`, but never creates or reopens a customer. */
    update: (
      workspace: string, owner: string, patch: api.CustomerPatch, options?: RequestOptions,
    ) => this.#customer("PATCH", workspace, owner, "", { ...options, body: patch }),
    suspend: (
      workspace: string, owner: string, remarks: api.Remarks = {}, options?: RequestOptions,
    ) => this.#customer("POST", workspace, owner, ":suspend", { ...options, body: remarks }),
    resume: (
      workspace: string, owner: string, remarks: api.Remarks = {}, options?: RequestOptions,
    ) => this.#customer("POST", workspace, owner, ":resume", { ...options, body: remarks }),
    /** Revokes their keys, and ends their billing period. */
    close: (
      workspace: string, owner: string, remarks: api.Remarks = {}, options?: RequestOptions,
    ) => this.#customer("POST", workspace, owner, ":close", { ...options, body: remarks }),
    /** Negative `units` undo a credit. */
    credit: (workspace: string, owner: string, credit: api.CreditKey, options?: RequestOptions) =>
      this.#customer("POST", workspace, owner, ":credit", { ...options, body: credit }),
    /** Ignores `signal`, so a client that hangs up still pays. */
    charge: (workspace: string, owner: string, charge: api.ChargeKey, options?: RequestOptions) =>
      this.#customer<api.ChargeResult>("POST", workspace, owner, ":charge", {
        ...options, body: charge, signal: undefined,
      }),
    /** Ignores `signal`. `refunded` says how many units were given back. */
    refund: (workspace: string, owner: string, refund: api.ChargeKey, options?: RequestOptions) =>
      this.#customer<api.RefundResult>("POST", workspace, owner, ":refund", {
        ...options, body: refund, signal: undefined,
      }),
    /** Returns their statements, newest first. */
    statements: async (
      workspace: string, owner: string, query?: api.CustomerStatementQuery,
      options?: RequestOptions,
    ) => this.#statements(listPath(workspace, `${customerPath(owner)}/statements`), query, options),
  };

  readonly statements = {
    /**
     * Returns the statements of all customers, or throws: you never get a part of them.
     * `{ endedAfter: undefined }`, as in a billing job's first run, returns all final statements.
     */
    list: (
      workspace: string, query?: api.StatementQuery, options?: RequestOptions,
    ) => this.#statements(listPath(workspace, "statements"), withFirstCursor(query), options),
  };

  /** The keys in an account share its limits, and are denied while it is suspended. */
  readonly accounts = {
    create: (workspace: string, account: api.CreateAccount, options?: RequestOptions) =>
      this.#post<api.Account>(listPath(workspace, "accounts"), account, options),
    get: this.keys.get,
    list: (workspace: string, query?: api.KeyQuery, options?: RequestOptions) =>
      this.paginate<api.Account>(listPath(workspace, "accounts"), query, options),
    update: this.keys.update,
    suspend: this.keys.suspend,
    resume: this.keys.resume,
  };

  /** A plan holds the limits of all keys and accounts that name it. */
  readonly plans = {
    create: (workspace: string, plan: api.NewPlan, options?: RequestOptions) =>
      this.#post<api.Plan>(listPath(workspace, "plans"), plan, options),
    get: (workspace: string, slug: string, options?: RequestOptions) =>
      this.call<api.Plan>("GET", planPath(workspace, slug), options),
    list: (workspace: string, query?: Query, options?: RequestOptions) =>
      this.paginate<api.Plan>(listPath(workspace, "plans"), query, options),
    /** Omitted fields stay as they are; null removes a limit. */
    update: (workspace: string, slug: string, patch: api.PlanPatch, options?: RequestOptions) =>
      this.call<api.Plan>("PATCH", planPath(workspace, slug), { ...options, body: patch }),
    delete: (workspace: string, slug: string, remarks?: api.Remarks, options?: RequestOptions) =>
      this.call<void>("DELETE", planPath(workspace, slug), { ...options, body: remarks }),
  };

  readonly usage = {
    /** Returns one page of keys, owners or accounts, ordered by their usage. */
    rank: (workspace: string, query?: api.UsageQuery, options?: RequestOptions) =>
      this.call<api.UsageRanking>("GET", listPath(workspace, "usage"), {
        ...options, query: { ...query, by: query?.by ?? "key" },
      }),
    /** Returns all rows of a period, or throws: you never get a part of an export. */
    export: async (
      workspace: string, query: api.UsageExportQuery, options?: RequestOptions,
    ): Promise<UsageExport> => {
      const rows: api.UsageRow[] = [];
      const totals = await this.usage.stream(workspace, query, (row) => rows.push(row), options);
      return { rows, totals };
    },
    /** Awaits `visit` for each row as it arrives. Discard the rows if this throws. */
    stream: (
      workspace: string, query: api.UsageExportQuery, visit: (row: api.UsageRow) => unknown,
      options?: RequestOptions,
    ) =>
      this.call<api.UsageTotals>("GET", listPath(workspace, "usage:export"), {
        ...options, query, timeout: options?.timeout ?? EXPORT_TIMEOUT,
        consume: (response) => readUsage(response, visit),
      }),
    /** Says why and since when the checks of an `account`, `owner` or `key` are refused. */
    refusals: (workspace: string, query: api.RefusalQuery, options?: RequestOptions) =>
      this.call<api.RefusalCauses>("GET", listPath(workspace, "usage:refusals"), {
        ...options, query,
      }),
  };

  readonly portal = {
    /** Changes the given settings of a workspace's portal, such as `brand`; null clears one. */
    update: async (workspace: string, portal: api.PortalSettings, options?: RequestOptions) => {
      const path = `/v1/workspaces/${encodeURIComponent(workspace)}`;
      const sent = { ...options, body: { portal } };
      const changed = await this.call<{ portal: api.PortalSettings | null }>("PATCH", path, sent);
      return changed.portal ?? {};
    },
  };

  readonly portalSessions = {
    /** Lets the customer `owner` manage their own keys, on the page at the result's `url`. */
    create: (workspace: string, session: api.NewPortalSession, options?: RequestOptions) =>
      this.#post<api.PortalSession>(listPath(workspace, "portal-sessions"), session, options),
  };

  #post<T>(path: string, body: unknown, options?: RequestOptions): Promise<T> {
    return this.call<T>("POST", path, options ? { ...options, body } : { body });
  }

  async #customer<T = api.Customer>(
    method: string, workspace: string, owner: string, action: string, options?: CallOptions,
  ): Promise<T> {
    const path = listPath(workspace, customerPath(owner) + action);
    const result = await this.call<T>(method, path, options);
    if (result && typeof result === "object" && !ArrayBuffer.isView(result)) return result;
    throw new KeyledgerError(200, { detail: "the response is not JSON" });
  }

  #statements(path: string, query?: Query, options?: RequestOptions) {
    return this.call<api.StatementList>("GET", path, {
      ...options, query, timeout: options?.timeout ?? EXPORT_TIMEOUT, consume: readStatements,
    });
  }

  // The server returns a token only once. If that response was lost, nobody has the token, and a
  // rotation replaces it. It keeps the caller's grace period, which an older token may be in.
  async #issue<Options extends RequestOptions>(
    path: string, body: unknown, rotation: api.RotateKeyRequest, options?: Options,
  ): Promise<Issued<Options>> {
    let issued = await this.#post<api.KeyAndToken>(path, body, options);
    // The caller's own idempotency key may repeat an old call, whose token is in use.
    const replace = idempotencyKeyOf(options ?? {}) === undefined;
    for (let rotations = 0; replace && !issued.token; rotations++) {
      const { id, revision } = issued.key;
      const lost = (cause?: unknown): never => {
        const detail = `the response with the token of ${id} was lost; rotate the key`;
        throw new KeyledgerError(0, { code: "token_lost", detail }, cause);
      };
      if (rotations === 3) lost();
      // With If-Match, a token that someone else has issued in the meantime is never replaced.
      const next = { ...options, ifMatch: revision };
      issued = await this.#post<typeof issued>(keyPath(id, ":rotate"), rotation, next).catch(lost);
    }
    return issued as Issued<Options>;
  }
}

// Taken early, because a test may replace them.
const { verify, call } = Keyledger.prototype;
