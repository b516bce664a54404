import { checkCallbacks, optionsIn, refuseFunctions, refuseGenerator } from "./callbacks.js";
import { lacksKey } from "./client.js";
import { KeyledgerError, UnavailableError } from "./errors.js";
import { addressOf, isPreflight, originOf } from "./incoming.js";
import { refundReporter, REPORT_INTERVAL_MS, ruleOf } from "./refund-policy.js";
import { Slots } from "./slots.js";
import { bounded, TokenPlaces } from "./token-places.js";
const OWN_SPELLINGS = new Map([["refundon", "refundOn"], ["tokenfrom", "tokenFrom"]]);
const WITHOUT_KEY = { allowed: true, key: null, headers: {} };
function preflightAnswer(further) {
	const names = merged("Authorization, Content-Type, X-Api-Key", further);
	const headers = {
		"Access-Control-Allow-Origin": "*",
		"Access-Control-Allow-Methods": "GET, HEAD, POST, PUT, PATCH, DELETE, *",
		"Access-Control-Allow-Headers": `${names}, *`,
		"Access-Control-Max-Age": "600",
	};
	return { allowed: false, status: 204, body: null, headers, isPreflight: true };
}
function merged(list, names) {
	for (const name of names) {
		if (!list.toLowerCase().split(/ *, */).includes(name.toLowerCase()))
			list += `, ${name}`;
	}
	return list;
}
const LIST_HEADER = /^(vary|access-control-expose-headers)$/i;
export function setHeaders(decision, own, set) {
	for (const name of Object.keys(decision.headers)) {
		const value = decision.headers[name];
		const earlier = decision.isPreflight || LIST_HEADER.test(name) ? own(name) ?? null : null;
		if (decision.isPreflight && earlier !== null)
			continue;
		if (earlier && decision.isLater)
			set(name, merged(`${earlier}`, value.split(/ *, */)));
		else
			set(name, earlier ? `${earlier}, ${value}` : value);
	}
}
export function decider(client, options) {
	const { check, token: findToken, proxies = 0, preflight = "answer", onUnavailable, onError, tokenFrom, refundOn, ...fixed } = options;
	checkCallbacks({ check, token: findToken, onError });
	refuseFunctions(fixed);
	for (const [name, value] of Object.entries(fixed)) {
		const meant = OWN_SPELLINGS.get(name.replace(/[^a-z]/gi, "").toLowerCase());
		if (meant)
			throw new TypeError(`${name} is not an option: write ${meant}`);
		if (typeof value === "function")
			console.warn(`keyledger: the guard never calls ${name}`);
	}
	if (!fixed.workspace)
		throw new TypeError("workspace is required");
	if (!Number.isInteger(proxies) || proxies < 0)
		throw new TypeError("proxies must be a count");
	if (preflight !== "answer" && preflight !== "pass") {
		throw new TypeError('preflight must be "answer" or "pass"');
	}
	if (findToken && tokenFrom)
		throw new TypeError("token and tokenFrom exclude each other");
	const ownPlaces = new TokenPlaces(tokenFrom ?? []);
	const onPreflight = preflight === "pass" ? WITHOUT_KEY : preflightAnswer(ownPlaces.headerNames);
	const rule = ruleOf(refundOn);
	if (rule && lacksKey(client)) {
		throw new TypeError("refundOn needs a client with a key of its own, even on a trusted network");
	}
	const reportRefund = refundReporter((error, request) => {
		report(error, request).catch(console.error);
	});
	async function resultOf(callback, token = "") {
		try {
			return await callback();
		}
		catch (error) {
			if (!(error instanceof UnavailableError) || onUnavailable !== "allow")
				throw error;
			await client.verify(token, { workspace: fixed.workspace, cost: 0 });
			throw new KeyledgerError(0, { detail: "a callback failed, although checks work" }, error);
		}
	}
	async function decide(request, incoming, visit) {
		try {
			Slots.noteVisit(request, visit);
			if (rule)
				visit.addRule(rule, (cause) => reportRefund(cause, request));
			if (tokenFrom)
				visit.places = ownPlaces;
			const places = findToken ? ownPlaces : visit.places ?? ownPlaces;
			const found = findToken
				? await resultOf(() => findToken(request))
				: places.inHeaders(incoming);
			if (!found && isPreflight(incoming))
				return onPreflight;
			const token = bounded(places.withQuery(found ?? "", incoming));
			const own = check ? optionsIn(await resultOf(() => check(request), token)) : undefined;
			const seen = { ip: addressOf(incoming, proxies), origin: originOf(incoming) };
			const asked = Object.assign(seen, fixed, own);
			asked.workspace ??= fixed.workspace;
			asked.answer = true;
			const { workspace } = asked;
			const paid = visit.paid(client, token, workspace);
			const receipt = visit.wantsReceipts;
			let verdict = await (paid || receipt
				? client.verify(token, asked, { ...(paid && { paid }), ...(receipt && { receipt }) })
				: client.verify(token, asked));
			if (verdict.valid) {
				const { keyId, meters } = verdict;
				const payment = { client, token, workspace, keyId, units: asked.cost ?? 1, meters };
				visit.addPayment(payment);
				const hasSpent = payment.units > (paid?.keyId === payment.keyId ? paid?.units ?? 0 : 0);
				if (receipt)
					verdict = keepReceipt(verdict, hasSpent, visit, request);
			}
			const { answer } = verdict;
			if (!answer)
				throw new KeyledgerError(200, { detail: "the verdict has no answer" });
			visit.isDenied = !verdict.valid;
			const isLater = visit.headers !== undefined;
			visit.headers = isLater ? { ...visit.headers, ...answer.headers } : answer.headers;
			if (verdict.valid)
				return { allowed: true, key: verdict, headers: answer.headers, isLater };
			if (verdict.unknownEnvironment)
				reportEnvironment(asked, request);
			const { "X-Keyledger-Code": _, ...headers } = answer.headers;
			return { ...answer, headers, allowed: false, isLater };
		}
		catch (error) {
			report(error, request).catch(console.error);
			visit.isDenied = !(error instanceof UnavailableError && onUnavailable === "allow");
			if (!(error instanceof UnavailableError))
				return failure(500, "internal");
			if (onUnavailable === "allow")
				return WITHOUT_KEY;
			return failure(503, "unavailable", { "Retry-After": "1" });
		}
	}
	function keepReceipt(verdict, hasSpent, visit, request) {
		const { receipt, ...key } = verdict;
		const failed = (cause) => reportRefund(cause, request);
		if (receipt || hasSpent)
			visit.addReceipt(client, receipt, failed);
		return key;
	}
	let reportedAt = -Infinity;
	function reportEnvironment({ workspace, environment }, request) {
		if (performance.now() - reportedAt < REPORT_INTERVAL_MS)
			return;
		reportedAt = performance.now();
		const detail = `the workspace "${workspace}" has no environment "${environment}"`;
		const error = new KeyledgerError(200, { code: "unknown_environment", detail });
		report(error, request).catch(console.error);
	}
	async function report(error, request) {
		if (onError)
			refuseGenerator("onError", await onError(error, request));
		else
			console.error("keyledger:", error);
	}
	return decide;
}
function failure(status, code, more = {}) {
	const body = JSON.stringify({ status, code, title: "The API key could not be checked" });
	const headers = { "Content-Type": "application/problem+json", "Cache-Control": "no-store" };
	return { allowed: false, status, headers: { ...headers, ...more }, body };
}
