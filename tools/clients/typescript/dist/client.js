import { refuseFunctions } from "./callbacks.js";
import { customerPath, readStatements, withFirstCursor } from "./customers.js";
import { KeyledgerError } from "./errors.js";
import { waitForPending } from "./refund-wait.js";
import { idempotencyKeyOf, REFUND_CHECK, Transport } from "./transport.js";
import { readUsage } from "./usage.js";
const keyPath = (id, action = "") => `/v1/keys/${encodeURIComponent(id)}${action}`;
const listPath = (workspace, list) => `/v1/workspaces/${encodeURIComponent(workspace)}/${list}`;
const planPath = (workspace, slug) => listPath(workspace, `plans/${encodeURIComponent(slug)}`);
const EXPORT_TIMEOUT = 300_000;
const REFUND_TIMEOUT_MIN = 5000;
const keyless = new WeakSet();
export function lacksKey(client) {
	return keyless.has(client) && client.verify === verify && client.call === call;
}
export class Keyledger {
	#transport;
	#refundTimeout;
	constructor(options) {
		this.#transport = new Transport(options);
		if (this.#transport.lacksKey)
			keyless.add(this);
		this.#refundTimeout = Math.max(options.timeout ?? 0, REFUND_TIMEOUT_MIN);
	}
	call(method, path, options = {}) {
		return this.#transport.call(method, path, options);
	}
	async *paginate(path, query = {}, options) {
		for (;;) {
			const page = await this.call("GET", path, { ...options, query });
			yield* page.items;
			if (!page.nextCursor)
				return;
			query = { ...query, cursor: page.nextCursor };
		}
	}
	async verify(token, check = {}, options) {
		const body = Object.assign({}, check, { token });
		refuseFunctions(body);
		const verdict = await this.#post("/v1/verify", body, options);
		if (typeof verdict?.valid === "boolean")
			return verdict;
		throw new KeyledgerError(200, { detail: "the response is not a verdict; check the url" });
	}
	async refundCheck(receipt, options) {
		const timeout = options?.timeout ?? this.#refundTimeout;
		const uncancelled = { ...options, timeout, signal: undefined };
		const result = await this.#post(REFUND_CHECK, { receipt }, uncancelled);
		if (typeof result?.refunded === "number")
			return result;
		throw new KeyledgerError(200, { detail: "the response is not a refund; check the url" });
	}
	waitForRefunds(timeout = 10_000) {
		return waitForPending(this, timeout);
	}
	charge(id, charge, options) {
		const uncancelled = { ...options, signal: undefined };
		return this.#post(keyPath(id, ":charge"), charge, uncancelled);
	}
	refund(id, refund, options) {
		const uncancelled = { ...options, signal: undefined };
		return this.#post(keyPath(id, ":refund"), refund, uncancelled);
	}
	credit(id, credit, options) {
		return this.#post(keyPath(id, ":credit"), credit, options);
	}
	keys = {
		create: (workspace, key, options) => this.#issue(listPath(workspace, "keys"), key, {}, options),
		get: (id, options) => this.call("GET", keyPath(id), options),
		list: (workspace, query, options) => this.paginate(listPath(workspace, "keys"), query, options),
		update: (id, patch, options) => this.call("PATCH", keyPath(id), { ...options, body: patch }),
		find: (workspace, texts, options) => this.#post(listPath(workspace, "keys:find"), { texts }, options),
		updateMany: (workspace, change, options) => this.#post(listPath(workspace, "keys:update"), change, options),
		rotate: (id, rotation = {}, options) => this.#issue(keyPath(id, ":rotate"), rotation, rotation, options),
		suspend: (id, remarks = {}, options) => this.#post(keyPath(id, ":suspend"), remarks, options),
		resume: (id, remarks = {}, options) => this.#post(keyPath(id, ":resume"), remarks, options),
		revoke: (id, remarks = {}, options) => this.#post(keyPath(id, ":revoke"), remarks, options),
	};
	customers = {
		set: (workspace, owner, fields = {}, options) => this.#customer("PUT", workspace, owner, "", { ...options, body: fields }),
		get: (workspace, owner, options) => this.#customer("GET", workspace, owner, "", options),
		list: (workspace, query, options) => this.paginate(listPath(workspace, "customers"), query, options),
		update: (workspace, owner, patch, options) => this.#customer("PATCH", workspace, owner, "", { ...options, body: patch }),
		suspend: (workspace, owner, remarks = {}, options) => this.#customer("POST", workspace, owner, ":suspend", { ...options, body: remarks }),
		resume: (workspace, owner, remarks = {}, options) => this.#customer("POST", workspace, owner, ":resume", { ...options, body: remarks }),
		close: (workspace, owner, remarks = {}, options) => this.#customer("POST", workspace, owner, ":close", { ...options, body: remarks }),
		credit: (workspace, owner, credit, options) => this.#customer("POST", workspace, owner, ":credit", { ...options, body: credit }),
		charge: (workspace, owner, charge, options) => this.#customer("POST", workspace, owner, ":charge", {
			...options, body: charge, signal: undefined,
		}),
		refund: (workspace, owner, refund, options) => this.#customer("POST", workspace, owner, ":refund", {
			...options, body: refund, signal: undefined,
		}),
		statements: async (workspace, owner, query, options) => this.#statements(listPath(workspace, `${customerPath(owner)}/statements`), query, options),
	};
	statements = {
		list: (workspace, query, options) => this.#statements(listPath(workspace, "statements"), withFirstCursor(query), options),
	};
	accounts = {
		create: (workspace, account, options) => this.#post(listPath(workspace, "accounts"), account, options),
		get: this.keys.get,
		list: (workspace, query, options) => this.paginate(listPath(workspace, "accounts"), query, options),
		update: this.keys.update,
		suspend: this.keys.suspend,
		resume: this.keys.resume,
	};
	plans = {
		create: (workspace, plan, options) => this.#post(listPath(workspace, "plans"), plan, options),
		get: (workspace, slug, options) => this.call("GET", planPath(workspace, slug), options),
		list: (workspace, query, options) => this.paginate(listPath(workspace, "plans"), query, options),
		update: (workspace, slug, patch, options) => this.call("PATCH", planPath(workspace, slug), { ...options, body: patch }),
		delete: (workspace, slug, remarks, options) => this.call("DELETE", planPath(workspace, slug), { ...options, body: remarks }),
	};
	usage = {
		rank: (workspace, query, options) => this.call("GET", listPath(workspace, "usage"), {
			...options, query: { ...query, by: query?.by ?? "key" },
		}),
		export: async (workspace, query, options) => {
			const rows = [];
			const totals = await this.usage.stream(workspace, query, (row) => rows.push(row), options);
			return { rows, totals };
		},
		stream: (workspace, query, visit, options) => this.call("GET", listPath(workspace, "usage:export"), {
			...options, query, timeout: options?.timeout ?? EXPORT_TIMEOUT,
			consume: (response) => readUsage(response, visit),
		}),
		refusals: (workspace, query, options) => this.call("GET", listPath(workspace, "usage:refusals"), {
			...options, query,
		}),
	};
	portal = {
		update: async (workspace, portal, options) => {
			const path = `/v1/workspaces/${encodeURIComponent(workspace)}`;
			const sent = { ...options, body: { portal } };
			const changed = await this.call("PATCH", path, sent);
			return changed.portal ?? {};
		},
	};
	portalSessions = {
		create: (workspace, session, options) => this.#post(listPath(workspace, "portal-sessions"), session, options),
	};
	#post(path, body, options) {
		return this.call("POST", path, options ? { ...options, body } : { body });
	}
	async #customer(method, workspace, owner, action, options) {
		const path = listPath(workspace, customerPath(owner) + action);
		const result = await this.call(method, path, options);
		if (result && typeof result === "object" && !ArrayBuffer.isView(result))
			return result;
		throw new KeyledgerError(200, { detail: "the response is not JSON" });
	}
	#statements(path, query, options) {
		return this.call("GET", path, {
			...options, query, timeout: options?.timeout ?? EXPORT_TIMEOUT, consume: readStatements,
		});
	}
	async #issue(path, body, rotation, options) {
		let issued = await this.#post(path, body, options);
		const replace = idempotencyKeyOf(options ?? {}) === undefined;
		for (let rotations = 0; replace && !issued.token; rotations++) {
			const { id, revision } = issued.key;
			const lost = (cause) => {
				const detail = `the response with the token of ${id} was lost; rotate the key`;
				throw new KeyledgerError(0, { code: "token_lost", detail }, cause);
			};
			if (rotations === 3)
				lost();
			const next = { ...options, ifMatch: revision };
			issued = await this.#post(keyPath(id, ":rotate"), rotation, next).catch(lost);
		}
		return issued;
	}
}
const { verify, call } = Keyledger.prototype;
