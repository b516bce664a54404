import { atEndOfTurn, canBatch } from "./runtime.js";
const DELAY_MAX = 2 ** 31 - 1;
const USUAL_LATENESS_MS = 5;
const firstSetTimeout = globalThis.setTimeout;
export class Timeout extends Error {
	constructor(milliseconds) {
		super(`timed out after ${milliseconds} ms`);
	}
}
export function afterTimeout(timeout, expire) {
	const delay = Math.min(timeout, DELAY_MAX);
	const due = performance.now() + delay;
	let isCancelled = false;
	const isReal = canBatch && setTimeout === firstSetTimeout;
	const readAndExpire = () => isReal ? atEndOfTurn(() => isCancelled || expire()) : expire();
	let timer = setTimeout(() => {
		const lateness = performance.now() - due;
		if (lateness < USUAL_LATENESS_MS)
			readAndExpire();
		else
			timer = setTimeout(readAndExpire, Math.min(5 * lateness, delay / 2));
	}, delay);
	return () => {
		isCancelled = true;
		clearTimeout(timer);
	};
}
