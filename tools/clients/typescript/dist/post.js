import { decompressed, dispatcherOf, withoutHttp2 } from "./runtime.js";
const FETCH_HEADERS = {
	accept: "*/*", "accept-encoding": "gzip, deflate", "accept-language": "*",
	"sec-fetch-mode": "cors", "user-agent": "node",
};
export function post(send, request, avoidsHttp2, receiver) {
	const detour = avoidsHttp2 ? withoutHttp2(send) : undefined;
	const dispatcher = detour?.dispatcher ?? dispatcherOf(send);
	if (dispatcher)
		dispatch(dispatcher, request, receiver);
	else
		stream(send, request, detour, receiver).catch((cause) => receiver.onError(cause));
}
export function directFetch(send, url, init) {
	const { signal, dispatcher = dispatcherOf(send) } = init;
	const headers = { ...FETCH_HEADERS, ...Object.fromEntries(init.headers) };
	return new Promise((resolve, reject) => {
		const chunks = [];
		let head;
		let abort;
		const end = (arrayBuffer) => {
			const json = async () => JSON.parse(String(await arrayBuffer()));
			resolve({ ...head, arrayBuffer, json });
		};
		const onError = (cause) => head ? end(() => Promise.reject(cause)) : reject(cause);
		signal.addEventListener("abort", () => {
			onError(signal.reason);
			abort?.();
		});
		dispatch(dispatcher, { url, headers, body: init.body }, {
			onStart: (close) => signal.aborted ? close() : (abort = close),
			onHead: (status, headers) => (head = { status, ok: status < 300, headers }),
			onData: (chunk) => chunks.push(new Uint8Array(chunk)),
			onEnd: () => end(async () => decompressed(Buffer.concat(chunks), head.headers.get("content-encoding"))),
			onError,
		});
	});
}
async function stream(send, request, detour, receiver) {
	const controller = new AbortController();
	const { signal } = controller;
	receiver.onStart(() => controller.abort());
	const { url, headers, body } = request;
	const init = { method: "POST", headers: new Headers(headers), body, signal };
	const response = await send(url, { ...init, redirect: "manual", ...detour });
	receiver.onHead(response.status, response.headers);
	const chunks = response.body;
	if (chunks?.[Symbol.asyncIterator])
		for await (const chunk of chunks)
			receiver.onData(chunk);
	else
		receiver.onData(new Uint8Array(await response.arrayBuffer()));
	receiver.onEnd();
}
function dispatch(dispatcher, { url, headers, body }, receiver) {
	const { origin, pathname: path } = new URL(url);
	const onStart = (abort) => receiver.onStart(() => abort(new Error("aborted")));
	const onHead = (status, fields) => {
		const list = Array.isArray(fields) ? fields : Object.entries(fields).flat();
		const byName = new Map();
		for (let at = 0; at < list.length; at += 2) {
			byName.set(`${list[at]}`.toLowerCase(), `${list[at + 1]}`);
		}
		if (status >= 200)
			receiver.onHead(status, { get: (name) => byName.get(name) ?? null });
	};
	const onEnd = () => receiver.onEnd();
	const onError = (cause) => receiver.onError(new TypeError("fetch failed", { cause }));
	headers = { ...headers, "user-agent": FETCH_HEADERS["user-agent"] };
	try {
		dispatcher.dispatch({ origin, path, method: "POST", headers, body, maxRedirections: 0 }, {
			onConnect: onStart,
			onHeaders: onHead,
			onData: (chunk) => receiver.onData(chunk),
			onComplete: onEnd,
			onError,
			onRequestStart: (controller) => onStart((reason) => controller.abort(reason)),
			onResponseStart: (_, status, fields) => onHead(status, fields),
			onResponseData: (_, chunk) => receiver.onData(chunk),
			onResponseEnd: onEnd,
			onResponseError: (_, cause) => onError(cause),
		});
	}
	catch (cause) {
		onError(cause);
	}
}
