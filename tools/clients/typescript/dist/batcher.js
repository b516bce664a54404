import { Batch } from "./batch.js";
import { atEndOfTurn, bytesIn, canBatch, uniqueId } from "./runtime.js";
const CHECKS_MAX = 256;
const BYTES_MAX = 64 * 1024;
const ITEM_BYTES = 80;
const FIRST_PAUSE_MS = 1000;
const LAST_PAUSE_MS = 60_000;
function billingOf({ paid, receipt }) {
	return (paid ? `"paid":"${paid}",` : "") + (receipt ? '"receipt":"true",' : "");
}
export class Batcher {
	#sender;
	#queue = [];
	#checksMax = 0;
	#pausedUntil = 0;
	#nextPause = FIRST_PAUSE_MS;
	#hasWorked = false;
	constructor(sender) {
		this.#sender = sender;
	}
	noteOffer(offer) {
		const isOffered = canBatch && /^\d+$/.test(offer ?? "");
		this.#checksMax = isOffered ? Math.min(Number(offer), CHECKS_MAX) : 0;
	}
	get isOpen() {
		return this.#checksMax > 0 && !this.#isPaused() && this.#sender.mayBatch();
	}
	ask(check, signal) {
		if (this.#queue.length === 0)
			atEndOfTurn(() => this.#flush());
		return new Promise((settle) => {
			this.#queue.push({ check, timeout: Number(check.timeout), signal, settle });
		});
	}
	#flush() {
		const queue = this.#queue;
		this.#queue = [];
		if (!this.isOpen || this.#sender.openChecks() === 1) {
			for (const queued of queue)
				queued.settle();
			return;
		}
		const checksMax = this.#checksMax;
		let batch = [];
		let batchBytes = 0;
		for (const queued of queue) {
			const { body, idempotencyKey = "", trace = "" } = queued.check;
			const own = idempotencyKey.length + trace.length + billingOf(queued.check).length;
			const bytes = ITEM_BYTES + bytesIn(body) + own;
			if (bytes > BYTES_MAX || queued.signal?.aborted) {
				queued.settle();
				continue;
			}
			if (batch.length === checksMax || batchBytes + bytes > BYTES_MAX) {
				this.#send(batch);
				batch = [];
				batchBytes = 0;
			}
			batch.push(queued);
			batchBytes += bytes;
		}
		if (batch.length > 0)
			this.#send(batch);
	}
	#send(batch) {
		const prefix = uniqueId();
		const items = batch.map(({ check }, index) => {
			const key = check.idempotencyKey === undefined
				? `"${(check.idempotencyKey = `${prefix}-${index}`)}"`
				: JSON.stringify(check.idempotencyKey);
			const trace = check.trace ? `"traceparent":${JSON.stringify(check.trace)},` : "";
			return `{"idempotencyKey":${key},${trace}${billingOf(check)}${check.body.slice(1)}`;
		});
		const body = `{"checks":[${items.join(",")}]}`;
		this.#sender.send(body, new Batch(batch, this.#hasWorked, (worked) => this.#note(worked)));
	}
	#note(worked) {
		this.#hasWorked = worked;
		if (worked) {
			this.#nextPause = FIRST_PAUSE_MS;
		}
		else if (!this.#isPaused()) {
			this.#pausedUntil = performance.now() + this.#nextPause;
			this.#nextPause = Math.min(2 * this.#nextPause, LAST_PAUSE_MS);
		}
	}
	#isPaused() {
		if (this.#pausedUntil > 0 && this.#pausedUntil <= performance.now())
			this.#pausedUntil = 0;
		return this.#pausedUntil > 0;
	}
}
