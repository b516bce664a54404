import { KeyledgerError } from "./errors.js";
export function customerPath(owner) {
	if (typeof owner !== "string" || owner === "") {
		const detail = "owner must be a non-empty string";
		throw new KeyledgerError(400, { code: "invalid_request", detail });
	}
	return `customers/${encodeURIComponent(owner).replace(/^\.\.?$/, "$&%20")}`;
}
export function withFirstCursor(query) {
	if (!query || !("endedAfter" in query) || "period" in query)
		return query;
	return { ...query, endedAfter: query.endedAfter ?? "1970-01-01T00:00:00Z" };
}
export async function readStatements(response) {
	let cause;
	const list = await response.json().catch((error) => void (cause = error));
	if (Array.isArray(list?.items) && list.items.length === list.count)
		return list;
	const detail = "the list of statements is incomplete";
	throw new KeyledgerError(200, { code: "incomplete_export", detail }, cause);
}
