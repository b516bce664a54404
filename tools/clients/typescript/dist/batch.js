import { afterTimeout, Timeout } from "./deadline.js";
export const LINES = "application/x-ndjson";
const UNREADABLE = { status: 200 };
const NEWLINE = 10;
const NETWORK_CODE = /^E(CONN|PIPE|TIMEDOUT|NET|HOST|NOTFOUND|AI_)|^UND_ERR_(SOCKET|RES_|.*TIMEOUT)/;
let decoder;
export class Batch {
	#unanswered;
	#givenUp = new Set();
	#cleanups = [];
	#report;
	#isTrusted;
	#waiting;
	#abort;
	#unfinishedLine;
	#hasResponse = false;
	#hasTimedOut = false;
	#isOver = false;
	constructor(checks, isTrusted, report) {
		this.#isTrusted = isTrusted;
		this.#unanswered = checks;
		this.#waiting = checks.length;
		this.#report = report;
		const timeouts = new Set();
		checks.forEach(({ timeout, signal }, index) => {
			timeouts.add(timeout);
			if (signal)
				this.#watch(signal, index);
		});
		for (const timeout of timeouts) {
			this.#cleanups.push(afterTimeout(timeout, () => this.#expire(timeout)));
		}
	}
	onStart(abort) {
		if (this.#isOver)
			abort();
		else
			this.#abort = abort;
	}
	onHead(status, headers) {
		const mediaType = headers.get("content-type")?.split(";")[0].trim().toLowerCase();
		this.#hasResponse = status === 200 && mediaType === LINES;
		if (!this.#hasResponse)
			this.#fail();
	}
	onData(chunk) {
		const bytes = this.#unfinishedLine ? joined(this.#unfinishedLine, chunk) : chunk;
		const end = bytes.lastIndexOf(NEWLINE) + 1;
		this.#unfinishedLine = end < bytes.length ? new Uint8Array(bytes.subarray(end)) : undefined;
		decoder ??= new TextDecoder();
		for (const line of decoder.decode(bytes.subarray(0, end)).split("\n")) {
			if (line && !this.#isOver)
				this.#read(line);
		}
		if (this.#waiting === 0 && this.#givenUp.size > 0)
			this.#close();
	}
	onEnd() {
		this.#abort = undefined;
		const rest = this.#unfinishedLine && decoder.decode(this.#unfinishedLine);
		if (rest && parsed(rest) && !this.#isOver)
			this.#read(rest);
		if (this.#waiting === 0)
			this.#close();
		else
			this.#fail({ status: 0, body: new Error("the response ended before the check's line") });
	}
	onError(cause) {
		const isAttempt = isNetworkFailure(cause) && this.#routeWorks();
		this.#fail(isAttempt ? { status: 0, body: cause } : undefined);
	}
	#routeWorks() {
		return this.#isTrusted || this.#hasResponse;
	}
	#read(text) {
		const line = parsed(text);
		const check = Number.isInteger(line?.index) ? this.#unanswered[line.index] : undefined;
		if (!check || !isFinalStatus(line.status))
			return this.#fail(UNREADABLE);
		this.#unanswered[line.index] = undefined;
		if (!this.#givenUp.delete(check))
			this.#waiting--;
		check.settle(line);
		if (this.#waiting === 0)
			this.#report(true);
	}
	#watch(signal, index) {
		const cancel = () => {
			if (!this.#giveUp(this.#unanswered[index], { status: 0, body: signal.reason }))
				return;
			if (signal.reason?.name === "TimeoutError")
				this.#hasTimedOut = true;
			this.#closeIfUnwanted();
		};
		signal.addEventListener("abort", cancel);
		this.#cleanups.push(() => signal.removeEventListener("abort", cancel));
	}
	#expire(timeout) {
		const result = { status: 0, body: new Timeout(timeout), isFree: !this.#routeWorks() };
		for (const check of this.#unanswered) {
			if (check && Object.is(check.timeout, timeout))
				this.#giveUp(check, result);
		}
		this.#hasTimedOut = true;
		this.#closeIfUnwanted();
	}
	#giveUp(check, result) {
		if (!check || this.#givenUp.has(check))
			return false;
		this.#givenUp.add(check);
		this.#waiting--;
		check.settle(result);
		return true;
	}
	#closeIfUnwanted() {
		if (this.#waiting > 0)
			return;
		if (this.#hasTimedOut && !this.#hasResponse)
			this.#report(false);
		this.#close();
	}
	#fail(result) {
		if (this.#isOver)
			return;
		if (this.#waiting > 0)
			this.#report(false);
		for (const check of this.#unanswered)
			check?.settle(result);
		this.#close();
	}
	#close() {
		if (this.#isOver)
			return;
		this.#isOver = true;
		for (const cleanup of this.#cleanups)
			cleanup();
		this.#abort?.();
	}
}
export function isNetworkFailure(error) {
	const failure = error;
	return NETWORK_CODE.test(String(failure?.cause?.code ?? failure?.code));
}
function isFinalStatus(status) {
	return Number.isInteger(status) && status >= 200;
}
function parsed(text) {
	try {
		return JSON.parse(text);
	}
	catch {
		return undefined;
	}
}
function joined(first, second) {
	const bytes = new Uint8Array(first.length + second.length);
	bytes.set(first);
	bytes.set(second, first.length);
	return bytes;
}
