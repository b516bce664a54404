import { checkCallbacks, isBug } from "./callbacks.js";
import { KeyledgerError, UnavailableError } from "./errors.js";
const REFUSED_MS = 5000;
const SILENT_MS = 30_000;
const UNAVAILABLE = [408, 502, 503, 504];
const NOT_REPEATABLE = /(:test|:transfer|\/backups|\/introspect|\/sessions)$/;
const SAFE_TRACEPARENT = /^[!-~]{55,512}$/;
export class Transport {
    #nodes;
    #token;
    #options;
    constructor(options) {
        this.#nodes = [options.url].flat().map((url) => ({ url: baseUrl(url), avoidedUntil: 0 }));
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
    async call(method, path, options) {
        if (!path.startsWith("/"))
            throw new TypeError("path must start with /");
        method = method.toUpperCase();
        const target = withQuery(path, options.query ?? {});
        const headers = this.#headers(method, options);
        const body = options.body === undefined ? null : JSON.stringify(options.body);
        if (this.#options.traceparent && !headers.has("traceparent")) {
            const trace = (await this.#options.traceparent()) ?? "";
            if (SAFE_TRACEPARENT.test(trace))
                headers.set("traceparent", trace);
        }
        const init = { method, headers, body, redirect: "manual" };
        const timeout = options.timeout ?? this.#options.timeout ?? 2000;
        const repeatable = method !== "POST" || !NOT_REPEATABLE.test(path);
        const nodes = this.#inOrder();
        const usualRetries = this.#options.retries ?? Math.max(2, nodes.length - 1);
        const retries = options.retries ?? (repeatable ? usualRetries : 0);
        for (let attempt = 0;; attempt++) {
            const node = nodes[attempt % nodes.length];
            if (path.endsWith("/portal-sessions"))
                init.headers = withPrefix(headers, node.url);
            const outcome = await this.#attempt(node, target, init, timeout, options);
            node.avoidedUntil = 0;
            if ("value" in outcome)
                return outcome.value;
            const { error } = outcome;
            if (error.status === 0)
                avoid(node, SILENT_MS);
            if (!(error instanceof UnavailableError))
                throw error;
            if (error.status !== 0)
                avoid(node, REFUSED_MS);
            error.idempotencyKey = headers.get("idempotency-key") ?? undefined;
            const retryAfter = nodes.length === 1 ? outcome.retryAfter ?? 0 : 0;
            if (attempt >= retries || retryAfter > timeout)
                throw error;
            const repeats = attempt + 1 - nodes.length;
            if (repeats < 0)
                continue;
            const backoff = Math.min(1000, 50 * 2 ** repeats * (0.5 + Math.random()));
            await pause(Math.max(backoff, retryAfter), options.signal);
        }
    }
    #inOrder() {
        const now = performance.now();
        const rank = (node) => Math.max(node.avoidedUntil, now);
        const order = [...this.#nodes].sort((a, b) => rank(a) - rank(b));
        const first = order[0];
        if (first.avoidedUntil > 0 && first.avoidedUntil <= now)
            avoid(first, REFUSED_MS);
        return order;
    }
    #headers(method, options) {
        const headers = new Headers(options.headers);
        if (this.#token)
            headers.set("authorization", `Bearer ${this.#token}`);
        if (options.body !== undefined)
            headers.set("content-type", "application/json");
        if (options.ifMatch !== undefined)
            headers.set("if-match", `"${options.ifMatch}"`);
        if (method !== "GET")
            headers.set("idempotency-key", idempotencyKeyOf(options) ?? uniqueId());
        return headers;
    }
    async #attempt(node, target, init, timeout, { signal, consume }) {
        if (signal?.aborted)
            throw signal.reason;
        const controller = new AbortController();
        const abort = () => controller.abort();
        const timer = setTimeout(abort, Math.min(timeout, 2 ** 31 - 1));
        signal?.addEventListener("abort", abort);
        let consuming = false;
        try {
            const send = this.#options.fetch ?? fetch;
            const response = await send(node.url + target, { ...init, signal: controller.signal });
            if (typeof response?.ok !== "boolean") {
                return { error: new KeyledgerError(0, { detail: "fetch must return a Response" }) };
            }
            if (!consume || !response.ok)
                return await read(response);
            consuming = true;
            return { value: await consume(response) };
        }
        catch (cause) {
            if (signal?.reason?.name === "TimeoutError")
                avoid(node, SILENT_MS);
            if (signal?.aborted)
                throw signal.reason;
            if (consuming || isBug(cause))
                throw cause;
            const timedOut = controller.signal.aborted;
            return { error: networkError(timedOut ? new Error(`timed out after ${timeout} ms`) : cause) };
        }
        finally {
            clearTimeout(timer);
            signal?.removeEventListener("abort", abort);
        }
    }
}
export function idempotencyKeyOf(options) {
    return options.idempotencyKey ?? new Headers(options.headers).get("idempotency-key") ?? undefined;
}
function withPrefix(headers, url) {
    const stated = new Headers(headers);
    if (new URL(url).pathname !== "/")
        stated.set("x-keyledger-url", url);
    return stated;
}
function avoid(node, milliseconds) {
    node.avoidedUntil = performance.now() + milliseconds;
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
function uniqueId() {
    const parts = [Date.now(), Math.random(), Math.random()];
    return globalThis.crypto?.randomUUID?.() ?? parts.map((part) => part.toString(36)).join("-");
}
async function read(response) {
    const { status, headers } = response;
    if (!response.ok) {
        const problem = (await response.json().catch(() => null)) ?? {};
        if (!UNAVAILABLE.includes(status))
            return { error: new KeyledgerError(status, problem) };
        const time = (name) => Date.parse(`${headers.get(name)} GMT`);
        let retryAfter = 1000 * Number(headers.get("retry-after"));
        if (isNaN(retryAfter))
            retryAfter = time("retry-after") - (time("date") || Date.now()) || 0;
        return { error: new UnavailableError(status, { code: "unavailable", ...problem }), retryAfter };
    }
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
        return { error: new KeyledgerError(status, { detail: "the response is not JSON" }, cause) };
    }
}
function networkError(cause) {
    const failure = cause?.cause ?? cause;
    const detail = `can't reach keyledger: ${failure?.message || failure?.code}`;
    const code = String(failure?.code);
    return /CERT|SSL|TLS|SIGNATURE|_CA\b|^EPROTO$/.test(code) || /certificate/.test(detail)
        ? new KeyledgerError(0, { code: "tls_error", detail }, cause)
        : new UnavailableError(0, { code: "unreachable", detail }, cause);
}
function pause(milliseconds, signal) {
    return new Promise((resolve) => {
        const done = () => {
            clearTimeout(timer);
            signal?.removeEventListener("abort", done);
            resolve();
        };
        const timer = setTimeout(done, milliseconds);
        signal?.addEventListener("abort", done);
    });
}
