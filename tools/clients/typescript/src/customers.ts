// Addresses a customer, and reads statements.
import { KeyledgerError } from "./errors.js";
import type { StatementList, StatementQuery } from "./schema.js";

export function customerPath(owner: string): string {
  // These would address another route, or a customer called "undefined".
  if (typeof owner !== "string" || owner === "") {
    const detail = "owner must be a non-empty string";
    throw new KeyledgerError(400, { code: "invalid_request", detail });
  }
  // fetch would resolve "." and "..". The server ignores a trailing space.
  return `customers/${encodeURIComponent(owner).replace(/^\.\.?$/, "$&%20")}`;
}

// Leaving an unset cursor out would select the last period, whose statements may not be final.
export function withFirstCursor(query?: StatementQuery): StatementQuery | undefined {
  if (!query || !("endedAfter" in query) || "period" in query) return query;
  return { ...query, endedAfter: query.endedAfter ?? "1970-01-01T00:00:00Z" };
}

export async function readStatements(response: Response): Promise<StatementList> {
  let cause: unknown;
  const list = await response.json().catch((error: unknown) => void (cause = error));
  if (Array.isArray(list?.items) && list.items.length === list.count) return list;
  const detail = "the list of statements is incomplete";
  throw new KeyledgerError(200, { code: "incomplete_export", detail }, cause);
}
