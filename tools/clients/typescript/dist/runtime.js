const host = globalThis;
const versions = host.process?.versions;
export const isWorker = Boolean(host.WebSocketPair || host.EdgeRuntime);
export const isBun = Boolean(versions?.bun);
const isServer = Boolean(versions?.node && host.Buffer && !isWorker);
const { setImmediate } = host;
export const canBatch = isServer && sourceOf(setImmediate).startsWith("function setImmediate(");
export function atEndOfTurn(callback) {
	setImmediate(callback);
}
export function bytesIn(text) {
	return host.Buffer.byteLength(text);
}
export function inBackground(callback, milliseconds) {
	const timer = setTimeout(callback, milliseconds);
	if (timer?.unref)
		timer.unref();
	else
		host.Deno?.unrefTimer?.(timer);
}
const NODE_FETCH = /lazyUndici\(\)\.fetch\(|require\('internal\/deps\/undici\/undici'\)/;
const UNDICI_MAJOR = parseInt(versions?.undici ?? "");
const DISPATCHER_SLOT = Symbol.for(`undici.globalDispatcher.${UNDICI_MAJOR < 8 ? 1 : 2}`);
const isNodeFetch = remembered((send) => UNDICI_MAJOR <= 8 && send instanceof Function && NODE_FETCH.test(sourceOf(send)));
export function dispatcherOf(send) {
	return isNodeFetch(send) ? host[DISPATCHER_SLOT] : undefined;
}
const isStockDispatch = remembered((dispatch) => /this\[k\w*Dispatch/.test(sourceOf(dispatch)));
const isPlainAgent = remembered((agent) => {
	const setting = (name) => agent[Object.getOwnPropertySymbols(agent).find((symbol) => symbol.description === name)];
	const { constructor } = agent;
	if (constructor?.name !== "Agent")
		return false;
	if (Object.getPrototypeOf(constructor).name !== "DispatcherBase")
		return false;
	const options = setting("options");
	const hasHooks = !options || options.interceptors || typeof options.connect === "function";
	return !hasHooks && setting("factory")?.name === "defaultFactory";
});
const isBunOrDenoFetch = remembered((send) => {
	if (send?.name !== "fetch" || "mock" in send)
		return false;
	if (isBun)
		return /^function fetch\(\) {\s*\[native code]/.test(sourceOf(send));
	return Boolean(versions?.deno) && sourceOf(send).includes("lazyFetch().fetch(");
});
export function isStockFetch(send) {
	const agent = dispatcherOf(send);
	if (!agent)
		return isBunOrDenoFetch(send);
	return isStockDispatch(agent.dispatch) && isPlainAgent(agent);
}
const TRACERS_CHANNELS = ["request:create", "request:headers", "client:sendHeaders"]
	.map((name) => `undici:${name}`);
export function isUnwatchedNodeFetch(send) {
	if (!dispatcherOf(send) || !isStockFetch(send))
		return false;
	const channels = host.process?.getBuiltinModule?.("diagnostics_channel");
	return channels !== undefined && !TRACERS_CHANNELS.some((name) => channels.hasSubscribers(name));
}
const DECOMPRESSORS = new Map([
	["gzip", "unzipSync"], ["deflate", "unzipSync"], ["br", "brotliDecompressSync"],
]);
export function decompressed(bytes, encoding) {
	const name = encoding && DECOMPRESSORS.get(encoding.toLowerCase());
	return name ? host.process.getBuiltinModule("zlib")[name](bytes) : bytes;
}
let denoClient;
export function withoutHttp2(send) {
	const agent = dispatcherOf(send);
	if (agent && UNDICI_MAJOR >= 8 && isStockFetch(send)) {
		const dispatch = (request, handler) => agent.dispatch({ ...request, allowH2: false }, handler);
		return { dispatcher: { dispatch } };
	}
	if (!host.Deno?.createHttpClient || !isStockFetch(send))
		return undefined;
	return { client: (denoClient ??= host.Deno.createHttpClient({ http2: false })) };
}
function remembered(test) {
	let last;
	let result = false;
	return (value) => {
		if (value !== last)
			[last, result] = [value, test(value)];
		return result;
	};
}
function sourceOf(value) {
	return typeof value === "function" ? Function.prototype.toString.call(value) : "";
}
export function uniqueId() {
	return crypto.randomUUID?.() ?? crypto.getRandomValues(new Uint32Array(4)).join("-");
}
export function isBrowser() {
	const { process } = globalThis;
	return "XMLHttpRequest" in globalThis && "location" in globalThis && !process?.versions?.node;
}
