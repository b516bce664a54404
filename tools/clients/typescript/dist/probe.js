import { isNetworkFailure } from "./batch.js";
import { afterTimeout } from "./deadline.js";
import { withoutHttp2 } from "./runtime.js";
export const REFUSED_MS = 5000;
export const SILENT_MS = 30_000;
export const UNAVAILABLE = [408, 502, 503, 504, 520, 521, 522, 523, 524, 530];
export function noteTimeout(node) {
	node.avoidsHttp2 = node.url.startsWith("https:");
}
export function avoid(node, milliseconds) {
	node.avoidedUntil = performance.now() + milliseconds;
}
export async function* candidates(nodes, send, timeout, signal) {
	const probes = new Map(nodes.map((node) => [node, probeOf(node, send, timeout)]));
	while (!signal?.aborted) {
		const pending = [...probes].filter(([, { state }]) => state === "pending");
		const found = [...probes].find(([, { state }]) => state === "current" || state === "unknown");
		if (found) {
			for (const [node] of pending)
				avoid(node, SILENT_MS);
			probes.delete(found[0]);
			yield [found[0], found[1].state === "current"];
			continue;
		}
		const left = Math.max(...pending.map(([, probe]) => probe.awaitedUntil)) - performance.now();
		if (left <= 0)
			return;
		await pause(left, signal, Promise.race(pending.map(([, probe]) => probe.done)));
	}
}
export function skip(node) {
	node.probe = { state: "failed", awaitedUntil: 0, sharedUntil: performance.now() + SILENT_MS };
}
function probeOf(node, send, timeout) {
	const now = performance.now();
	if (node.probe && now < node.probe.sharedUntil)
		return node.probe;
	if (node.probe?.state === "pending")
		node.silentAt = node.probe.sharedUntil;
	const brief = timeout / 10;
	const wait = !node.silentAt ? timeout / 2 : now - node.silentAt > brief ? brief : 0;
	const probe = { state: "pending", awaitedUntil: now + wait, sharedUntil: now + timeout };
	probe.done = stateOf(node, send, timeout).then((state) => {
		const end = performance.now();
		probe.state = state;
		probe.sharedUntil = 0;
		node.silentAt = state === "failed" && end - now > brief ? end : 0;
		if (state === "current")
			node.avoidedUntil = 0;
		if (state === "failed")
			avoid(node, node.silentAt ? SILENT_MS : REFUSED_MS);
	});
	return (node.probe = probe);
}
async function stateOf(node, send, timeout) {
	const controller = new AbortController();
	const { signal } = controller;
	const cancel = afterTimeout(timeout, () => controller.abort());
	try {
		const init = { method: "GET", headers: new Headers(), redirect: "manual", signal };
		const detour = node.avoidsHttp2 && withoutHttp2(send);
		const response = await send(`${node.url}/readyz?require=current`, { ...init, ...detour });
		await response.arrayBuffer();
		return response.ok ? "current" : UNAVAILABLE.includes(response.status) ? "failed" : "unknown";
	}
	catch (cause) {
		if (signal.aborted)
			noteTimeout(node);
		return signal.aborted || isNetworkFailure(cause) ? "failed" : "unknown";
	}
	finally {
		cancel();
	}
}
export function pause(milliseconds, signal, until) {
	return new Promise((resolve) => {
		const done = () => {
			clearTimeout(timer);
			signal?.removeEventListener("abort", done);
			resolve();
		};
		const timer = setTimeout(done, milliseconds);
		signal?.addEventListener("abort", done);
		until?.then(done);
	});
}
