import { LINES } from "./batch.js";
import { Batcher } from "./batcher.js";
import { checkCallbacks, isBug } from "./callbacks.js";
import { afterTimeout, Timeout } from "./deadline.js";
import { KeyledgerError, UnavailableError } from "./errors.js";
import { isSentByNodeFetch } from "./node.js";
import { directFetch, post } from "./post.js";
import { REFUSED_MS, SILENT_MS, UNAVAILABLE, avoid, candidates, noteTimeout, pause, skip, } from "./probe.js";
import { isBrowser, isStockFetch, isUnwatchedNodeFetch, uniqueId, withoutHttp2, } from "./runtime.js";
const VERIFY = "/v1/verify";
export const REFUND_CHECK = "/v1/verify:refund";
const REQUIRE = "x-keyledger-require";
const NOT_REPEATABLE = /(:test|:transfer|\/backups|\/introspect|\/sessions)$/;
const SAFE_TRACEPARENT = /^[!-~]{55,512}$/;
export class Transport {
	#nodes;
	#token;
	#options;
	#asksForCurrent = !isBrowser();
	#openChecks = 0;
	constructor(options) {
		this.#nodes = [options.url].flat().map((url) => this.#node(baseUrl(url)));
		this.#token = options.token?.trim() ?? "";
		this.#options = { ...options };
		checkCallbacks({ fetch: options.fetch, traceparent: options.traceparent });
		if (this.#nodes.length === 0)
			throw new TypeError("url is empty");
		if (/[^!-~]/.test(this.#token))
			throw new TypeError("token has invalid characters");
		if (!((options.timeout ?? 1) > 0))
			throw new TypeError("timeout must be positive");
		if (!((options.retries ?? 0) >= 0))
			throw new TypeError("retries must be 0 or more");
	}
	get lacksKey() {
		const { fetch } = this.#options;
		return !this.#token && this.#nodes.every(({ url }) => !fetch || isSentByNodeFetch(fetch, url));
	}
	async call(method, path, options) {
		if (!path.startsWith("/"))
			throw new TypeError("path must start with /");
		method = method.toUpperCase();
		const target = options.query ? withQuery(path, options.query) : path;
		const headers = options.headers && new Headers(options.headers);
		const idempotencyKey = idempotencyKeyOf(options);
		const body = options.body === undefined ? null : JSON.stringify(options.body);
		let trace;
		if (this.#options.traceparent && !headers?.has("traceparent")) {
			trace = (await this.#options.traceparent()) ?? "";
			trace = SAFE_TRACEPARENT.test(trace) ? String(trace) : undefined;
		}
		const timeout = options.timeout ?? this.#options.timeout ?? 2000;
		const isCheck = method === "POST" && target === VERIFY;
		const paid = isCheck && options.paid ? paidHeader(options.paid) : undefined;
		const receipt = isCheck && Boolean(options.receipt);
		const repeatable = isCheck || method !== "POST" || !NOT_REPEATABLE.test(path);
		const usualRetries = this.#options.retries ?? Math.max(2, this.#nodes.length - 1);
		const retries = options.retries ?? (repeatable ? usualRetries : 0);
		const call = {
			method, path, target, isCheck, headers, idempotencyKey, body, trace, timeout, paid, receipt,
			retries, mayShare: isCheck,
		};
		if (isCheck)
			this.#openChecks++;
		try {
			return await this.#attempts(call, options);
		}
		finally {
			if (isCheck)
				this.#openChecks--;
		}
	}
	async #attempts(call, options) {
		const nodes = this.#inOrder();
		const current = call.isCheck && this.#asksForCurrent;
		for (let attempt = 0;; attempt++) {
			const node = nodes[attempt % nodes.length];
			let outcome = await this.#ask(node, current, call, options);
			if (current && "error" in outcome && outcome.error instanceof UnavailableError) {
				const nearer = this.#nodes.slice(0, this.#nodes.indexOf(node));
				const stale = isDeclined(outcome) ? node : nearer.find(({ isStale }) => isStale);
				if (stale)
					outcome = await this.#lastResort(stale, call, options);
			}
			if ("value" in outcome)
				return outcome.value;
			const { error } = outcome;
			if (!(error instanceof UnavailableError))
				throw error;
			if (outcome.isFree)
				continue;
			error.idempotencyKey = call.idempotencyKey;
			const retryAfter = nodes.length === 1 ? outcome.retryAfter ?? 0 : 0;
			if (call.retries-- <= 0 || retryAfter > call.timeout)
				throw error;
			const repeats = attempt + 1 - nodes.length;
			if (repeats < 0)
				continue;
			const backoff = Math.min(1000, 50 * 2 ** repeats * (0.5 + Math.random()));
			await pause(Math.max(backoff, retryAfter), options.signal);
		}
	}
	async #lastResort(stale, call, options) {
		const others = this.#nodes.filter((node) => node !== stale);
		const timeout = Math.min(call.timeout, SILENT_MS);
		const send = this.#options.fetch ?? fetch;
		for await (const [node, isCurrent] of candidates(others, send, timeout, options.signal)) {
			const began = performance.now();
			do {
				const outcome = await this.#ask(node, true, call, options);
				if (!hasFailed(outcome)) {
					avoid(stale, REFUSED_MS);
					return outcome;
				}
				if (isDeclined(outcome))
					break;
				if (!isCurrent && performance.now() - began > timeout / 10)
					skip(node);
			} while (isCurrent && call.retries-- > 0);
		}
		if (options.signal?.aborted)
			throw options.signal.reason;
		return this.#ask(stale, false, call, options);
	}
	async #ask(node, current, call, options) {
		const batcher = current ? node.batcher : node.staleBatcher;
		const mayShare = call.mayShare && batcher.isOpen && fitsBatch(call, options);
		const result = mayShare && await batcher.ask(call, options.signal);
		const outcome = result
			? outcomeOf(result, node, options.signal)
			: await this.#attempt(node, current, call, options);
		call.mayShare = Boolean(result) && isDeclined(outcome);
		if (current || (call.isCheck && hasFailed(outcome)))
			node.isStale = isDeclined(outcome);
		if (!hasFailed(outcome)) {
			node.avoidedUntil = node.silentAt = 0;
			node.probe = undefined;
		}
		else if ("error" in outcome && !isDeclined(outcome)) {
			avoid(node, outcome.error.status === 0 ? SILENT_MS : REFUSED_MS);
			if (outcome.error.cause instanceof Timeout)
				noteTimeout(node);
		}
		return outcome;
	}
	#node(url) {
		const batcher = (requirement) => new Batcher({
			openChecks: () => this.#openChecks,
			mayBatch: () => this.#mayBatch(url),
			send: (body, batch) => {
				const credential = this.#token && { authorization: `Bearer ${this.#token}` };
				const headers = {
					"content-type": "application/json", accept: LINES, ...credential, ...requirement,
				};
				const send = this.#options.fetch ?? globalThis.fetch;
				post(send, { url: `${url}${VERIFY}:batch`, headers, body }, !!node.avoidsHttp2, batch);
			},
		});
		const node = {
			url, avoidedUntil: 0, batcher: batcher({ [REQUIRE]: "current" }), staleBatcher: batcher(),
		};
		return node;
	}
	#mayBatch(url) {
		const { batch, fetch: own } = this.#options;
		if (typeof batch === "boolean")
			return batch;
		return (own && isSentByNodeFetch(own, url)) || isStockFetch(own ?? globalThis.fetch);
	}
	#inOrder() {
		if (this.#nodes.every((node) => node.avoidedUntil === 0))
			return this.#nodes;
		const now = performance.now();
		const rank = (node) => Math.max(node.avoidedUntil, now);
		const order = [...this.#nodes].sort((a, b) => rank(a) - rank(b));
		const first = order[0];
		if (first.avoidedUntil > 0 && first.avoidedUntil <= now)
			avoid(first, REFUSED_MS);
		return order;
	}
	#headers(node, call, options) {
		const headers = new Headers(call.headers);
		if (this.#token)
			headers.set("authorization", `Bearer ${this.#token}`);
		if (options.body !== undefined)
			headers.set("content-type", "application/json");
		if (options.ifMatch !== undefined)
			headers.set("if-match", `"${options.ifMatch}"`);
		if (call.method !== "GET" && call.path !== REFUND_CHECK) {
			headers.set("idempotency-key", call.idempotencyKey ?? uniqueId());
		}
		call.idempotencyKey = headers.get("idempotency-key") ?? undefined;
		if (call.trace)
			headers.set("traceparent", call.trace);
		if (call.paid)
			headers.set("x-keyledger-paid", call.paid);
		if (call.receipt)
			headers.set("x-keyledger-receipt", "true");
		if (call.path.endsWith("/portal-sessions") && new URL(node.url).pathname !== "/") {
			headers.set("x-keyledger-url", node.url);
		}
		return headers;
	}
	async #attempt(node, current, call, options) {
		const { method, body, timeout } = call;
		const { signal, consume } = options;
		const headers = this.#headers(node, call, options);
		if (current)
			headers.set(REQUIRE, "current");
		const init = { method, headers, body, redirect: "manual" };
		if (signal?.aborted)
			throw signal.reason;
		const controller = new AbortController();
		const abort = () => controller.abort();
		const cancel = afterTimeout(timeout, abort);
		signal?.addEventListener("abort", abort);
		let consuming = false;
		try {
			const send = this.#options.fetch ?? fetch;
			init.signal = controller.signal;
			if (node.avoidsHttp2)
				Object.assign(init, withoutHttp2(send));
			const url = node.url + call.target;
			const isPlain = call.isCheck && !call.headers && !consume && this.#options.batch !== false;
			const response = await (isPlain && isUnwatchedNodeFetch(send)
				? directFetch(send, url, init)
				: send(url, init));
			if (typeof response?.ok !== "boolean") {
				return { error: new KeyledgerError(0, { detail: "fetch must return a Response" }) };
			}
			if (call.isCheck && response.status === 200) {
				const offer = response.headers.get("x-keyledger-batch");
				node.batcher.noteOffer(offer);
				node.staleBatcher.noteOffer(offer);
			}
			if (!consume || !response.ok)
				return await read(response);
			consuming = true;
			return { value: await consume(response) };
		}
		catch (cause) {
			throwIfAborted(node, signal);
			if (consuming || isBug(cause))
				throw cause;
			return { error: networkError(controller.signal.aborted ? new Timeout(timeout) : cause) };
		}
		finally {
			cancel();
			signal?.removeEventListener("abort", abort);
		}
	}
}
export function idempotencyKeyOf(options) {
	const { idempotencyKey, headers } = options;
	return idempotencyKey ?? (headers && new Headers(headers).get("idempotency-key")) ?? undefined;
}
export function isPaid({ keyId, units }) {
	const isId = typeof keyId === "string" && /^[\w-]+$/.test(keyId);
	return isId && Number.isSafeInteger(units) && units >= 0;
}
function paidHeader(paid) {
	if (!isPaid(paid))
		throw new TypeError("paid must have a keyId, and a count of units");
	const meters = Object.entries(paid.meters ?? {}).map((one) => ` ${encodeURI(one.join("="))}`);
	return `${paid.keyId} ${paid.units}${meters.join("")}`;
}
function fitsBatch({ body, idempotencyKey }, options) {
	if (options.headers || options.consume || options.ifMatch !== undefined)
		return false;
	if (idempotencyKey !== undefined && !isVisibleAscii(idempotencyKey))
		return false;
	if (options.signal && !(options.signal instanceof AbortSignal))
		return false;
	if (!body?.startsWith('{"'))
		return false;
	const fields = options.body;
	if (fields.paid !== undefined || fields.receipt !== undefined)
		return false;
	return fields.idempotencyKey === undefined && fields.traceparent === undefined;
}
function isVisibleAscii(value) {
	return typeof value === "string" && /^[!-~]+$/.test(value);
}
function outcomeOf(result, node, signal) {
	const { status, headers, body, isFree } = result;
	if (status === 0) {
		throwIfAborted(node, signal);
		return { error: networkError(body), ...(isFree && { isFree }) };
	}
	if (status < 300)
		return body === undefined ? notJson(status) : { value: body };
	const fields = Object.entries(headers ?? {});
	const get = (name) => fields.find(([own]) => own.toLowerCase() === name)?.[1] ?? null;
	return refusal(status, { get }, body);
}
function throwIfAborted(node, signal) {
	if (signal?.reason?.name === "TimeoutError") {
		avoid(node, SILENT_MS);
		noteTimeout(node);
	}
	if (signal?.aborted)
		throw signal.reason;
}
function hasFailed(outcome) {
	return "error" in outcome && (outcome.error instanceof UnavailableError || !outcome.error.status);
}
function isDeclined(outcome) {
	return "error" in outcome && outcome.error.code === "not_current";
}
function baseUrl(text) {
	const url = new URL(text);
	if (!/^https?:$/.test(url.protocol) || url.username || url.password) {
		throw new TypeError("url must be http or https, without credentials");
	}
	return url.origin + url.pathname.replace(/\/+$/, "");
}
function withQuery(path, query) {
	const text = (value) => value instanceof Date ? value.toISOString() : String(value);
	const pairs = Object.entries(query)
		.filter(([, value]) => value !== undefined && value !== null)
		.map(([name, value]) => `${encodeURIComponent(name)}=${encodeURIComponent(text(value))}`);
	return pairs.length === 0 ? path : path + (path.includes("?") ? "&" : "?") + pairs.join("&");
}
async function read(response) {
	const { status, headers } = response;
	if (!response.ok)
		return refusal(status, headers, await response.json().catch(() => null));
	const bytes = new Uint8Array(await response.arrayBuffer());
	const type = headers.get("content-type") ?? "";
	if (bytes.length === 0)
		return { value: undefined };
	if (!/^text\/|json/.test(type))
		return { value: bytes };
	const text = new TextDecoder().decode(bytes);
	try {
		return { value: /[/+]json\b/.test(type) ? JSON.parse(text) : text };
	}
	catch (cause) {
		return notJson(status, cause);
	}
}
function notJson(status, cause) {
	return { error: new KeyledgerError(status, { detail: "the response is not JSON" }, cause) };
}
function refusal(status, headers, body) {
	const problem = body ?? {};
	if (!UNAVAILABLE.includes(status))
		return { error: new KeyledgerError(status, problem) };
	const time = (name) => Date.parse(`${headers.get(name)} GMT`);
	let retryAfter = 1000 * Number(headers.get("retry-after"));
	if (isNaN(retryAfter))
		retryAfter = time("retry-after") - (time("date") || Date.now()) || 0;
	return { error: new UnavailableError(status, { code: "unavailable", ...problem }), retryAfter };
}
function networkError(cause) {
	const failure = cause?.cause ?? cause;
	const detail = `can't reach keyledger: ${failure?.message || failure?.code}`;
	const code = String(failure?.code);
	return /CERT|SSL|TLS|SIGNATURE|_CA\b|^EPROTO$/.test(code) || /certificate/.test(detail)
		? new KeyledgerError(0, { code: "tls_error", detail }, cause)
		: new UnavailableError(0, { code: "unreachable", detail }, cause);
}
