import { refund } from "./refund-queue.js";
import { notePending } from "./refund-wait.js";
import { isPaid } from "./transport.js";
const NO_RECEIPT = "the check gave no receipt: the client has no key of its own, or the node is cut off";
export class Visit {
	owner;
	isWatched = false;
	headers;
	places;
	isDenied = false;
	isAbandoned = false;
	outlast;
	refunds;
	#admitted;
	#payments;
	#rules;
	#senders;
	#isRefundAsked = false;
	#hasEnded = false;
	#status;
	#ending;
	#announceEnd;
	constructor(owner, earlier) {
		this.owner = owner;
		this.places = earlier?.places;
	}
	get wantsReceipts() {
		return this.#rules !== undefined;
	}
	get hasEnded() {
		return this.#hasEnded;
	}
	admits(guard) {
		if (this.#hasEnded || guard === this.owner || this.#admitted?.includes(guard))
			return false;
		(this.#admitted ??= []).push(guard);
		return true;
	}
	addRule(rule, failed) {
		let result;
		const refuse = (cause) => (failed(cause), false);
		(this.#rules ??= []).push((status) => (result ??= rule(status).catch(refuse)));
	}
	paid(client, token, workspace) {
		if (!this.#payments)
			return undefined;
		const same = this.#payments.filter((one) => one.token === token && one.workspace === workspace && isPaid(one));
		const found = same.find((one) => one.client === client) ?? same.at(-1);
		if (!found)
			return undefined;
		const paid = { keyId: found.keyId, units: 0 };
		for (const one of same) {
			if (one.keyId !== found.keyId)
				continue;
			paid.units = Math.max(paid.units, one.units);
			if (one.meters)
				paid.meters = { ...paid.meters, ...one.meters };
		}
		return paid;
	}
	addPayment(payment) {
		if (this.#payments)
			this.#payments.push(payment);
		else
			this.#payments = [payment];
	}
	addReceipt(client, receipt, failed) {
		const checkedAt = performance.now();
		const attempts = async () => {
			if (!receipt)
				throw new Error(NO_RECEIPT);
			await refund(client, receipt, checkedAt);
		};
		let sending;
		const send = () => (sending ??= attempts().catch(failed));
		(this.#senders ??= []).push(send);
		const settled = this.#isRefundDue().then((isDue) => (isDue ? send() : undefined));
		this.refunds = Promise.all([this.refunds, settled]);
		if (this.#hasEnded)
			notePending(client, this.refunds);
	}
	refundNow() {
		this.#isRefundAsked = true;
		if (!this.#senders)
			return;
		const refunds = Promise.all(this.#senders.map((send) => send()));
		for (const { client } of this.#payments)
			notePending(client, refunds);
		this.outlast?.(refunds);
	}
	end(status) {
		if (this.#hasEnded)
			return;
		this.#hasEnded = true;
		this.#status = status;
		this.#announceEnd?.();
		if (this.refunds)
			for (const { client } of this.#payments)
				notePending(client, this.refunds);
	}
	async #isRefundDue() {
		if (!this.#hasEnded)
			await (this.#ending ??= new Promise((end) => (this.#announceEnd = end)));
		if (this.#isRefundAsked)
			return true;
		const status = this.#status;
		if (!status)
			return false;
		if (this.isDenied && status >= 300)
			return true;
		if (this.isAbandoned)
			return false;
		return (await Promise.all(this.#rules.map((rule) => rule(status)))).includes(true);
	}
}
