// What only this library does with batches, tested against a server that answers when it is told.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { execFile } from "node:child_process";
import diagnostics from "node:diagnostics_channel";
import { EventEmitter, once } from "node:events";
import http from "node:http";
import https from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import type { TestContext } from "node:test";
import { promisify } from "node:util";
import { brotliCompressSync, deflateSync, gzipSync } from "node:zlib";
import { expressGuard, Keyledger, nodeFetch } from "keyledger";
import type { ClientOptions, RequestOptions } from "keyledger";

const SINGLE = "/v1/verify", BATCH = "/v1/verify:batch";
const LINES = { "Content-Type": "application/x-ndjson" };
// No attempt may time out because the machine is busy.
const PATIENT = 600_000;

const verdictOf = (keyId: string) => ({ valid: true, keyId, answer: { headers: {} } });

class Asked {
  readonly items: Record<string, string>[];
  readonly closed: Promise<unknown>;

  constructor(
    readonly request: http.IncomingMessage, readonly body: string,
    readonly response: http.ServerResponse,
  ) {
    const document = JSON.parse(body);
    this.items = document.checks ?? [document];
    this.closed = once(response, "close");
  }

  get tokens(): string[] {
    return this.items.map(({ token }) => token);
  }

  /** Sends the lines of these tokens, and leaves the response open. */
  answer(...tokens: string[]): void {
    if (!this.response.headersSent) this.response.writeHead(200, LINES);
    const lineOf = (token: string) =>
      JSON.stringify({ index: this.tokens.indexOf(token), status: 200, body: verdictOf(token) });
    this.response.write(tokens.map((token) => `${lineOf(token)}\n`).join(""));
  }

  finish(): void {
    this.answer(...this.tokens);
    this.response.end();
  }
}

/** A client that has seen the offer. The server answers at once, unless a batch is held. */
async function offered(context: TestContext, options: Partial<ClientOptions> = {}) {
  const asked: Asked[] = [];
  const holders: ((batch: Asked) => void)[] = [];
  const server = http.createServer(async (request, response) => {
    const one = new Asked(request, await text(request), response);
    asked.push(one);
    if (request.url === BATCH) return holders.length > 0 ? holders.shift()!(one) : one.finish();
    response.writeHead(200, { "Content-Type": "application/json", "X-Keyledger-Batch": "1000" });
    response.end(JSON.stringify(verdictOf(one.tokens[0])));
  });
  server.keepAliveTimeout = PATIENT;
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new Keyledger({ url, timeout: PATIENT, ...options });
  await client.verify("first");
  asked.length = 0;

  /** Returns the token that the verdict is about. */
  const check = async (token: string, own?: RequestOptions) =>
    (await client.verify(token, {}, own)).keyId;
  return {
    url, client, asked, check,
    routes: () => asked.map(({ request }) => request.url),
    holdBatch: () => new Promise<Asked>((resolve) => holders.push(resolve)),
    checkAll: async (...tokens: string[]) =>
      assert.deepEqual(await Promise.all(tokens.map((token) => check(token))), tokens),
  };
}

const wrapped = (url: string, init: RequestInit) => fetch(url, init);
const WAYS: Record<string, Partial<ClientOptions>> = {
  "Node's fetch": {},
  "a wrapped fetch": { fetch: wrapped, batch: true },
  nodeFetch: { fetch: nodeFetch(http) },
};

for (const [way, options] of Object.entries(WAYS)) {
  test(`${way}: a turn's checks share a batch, and each ends with its line`, async (context) => {
    const { check, checkAll, holdBatch, routes } = await offered(context, options);
    const held = holdBatch(), slow = check("slow"), fast = check("fast");
    const batch = await held;
    batch.answer("fast");
    assert.equal(await fast, "fast");
    batch.answer("slow");
    batch.response.end();
    assert.equal(await slow, "slow");
    await checkAll("a", "b");
    await checkAll("lone");
    assert.deepEqual(routes(), [BATCH, BATCH, SINGLE]);
  });

  test(`${way}: a check times out alone, and is retried with the same bytes`, async (context) => {
    const { asked, check, checkAll, holdBatch } = await offered(context, options);
    context.mock.method(performance, "now", () => 0);
    context.mock.timers.enable({ apis: ["setTimeout"] });
    await checkAll("a", "b"); // so that a failed batch is an attempt
    asked.length = 0;
    const held = holdBatch();
    const failing = check("failing", { timeout: 50, retries: 0 });
    const retried = check("retried", { timeout: 50 }), patient = check("patient");
    const batch = await held;
    context.mock.timers.tick(50);
    const { idempotencyKey } = batch.items[0];
    await assert.rejects(failing, { code: "unreachable", message: /after 50 ms/, idempotencyKey });
    await new Promise(setImmediate);
    context.mock.timers.tick(75); // the longest delay before a first retry
    assert.equal(await retried, "retried");
    context.mock.timers.reset();
    const { request, body } = asked[1];
    const item = `{"idempotencyKey":"${request.headers["idempotency-key"]}",${body.slice(1)}`;
    assert(batch.body.includes(item), batch.body);
    batch.answer("patient");
    assert.equal(await patient, "patient");
    await batch.closed;
  });

  test(`${way}: aborting ends one check, and the last one the connection`, async (context) => {
    const { check, checkAll, holdBatch, routes } = await offered(context, options);
    const [unsent, first, last] = [0, 1, 2].map(() => new AbortController());
    const held = holdBatch(), kept = check("kept");
    const calls = Object.entries({ unsent, first, last }).map(([name, { signal }]) =>
      assert.rejects(check(name, { signal }), { message: name }));
    unsent.abort(new Error("unsent"));
    const batch = await held;
    assert.deepEqual(batch.tokens, ["kept", "first", "last"]);
    first.abort(new Error("first"));
    await calls[1];
    batch.answer("first", "kept");
    assert.equal(await kept, "kept");
    last.abort(new Error("last"));
    await Promise.all([...calls, batch.closed]);
    await checkAll("a", "b");
    assert.deepEqual(routes(), [BATCH, BATCH]);
  });

  test(`${way}: the checks of a refused batch go singly`, async (context) => {
    const { checkAll, holdBatch, routes } = await offered(context, { ...options, retries: 0 });
    holdBatch().then(({ response }) => response.writeHead(403).write("never ends"));
    await checkAll("a", "b");
    assert.deepEqual(routes(), [BATCH, SINGLE, SINGLE]);
  });

  test(`${way}: a cut fails only the checks that have no line`, async (context) => {
    const { check, holdBatch } = await offered(context, { ...options, retries: 0 });
    const held = holdBatch(), answered = check("answered"), lost = check("lost");
    const batch = await held;
    batch.answer("answered");
    assert.equal(await answered, "answered");
    batch.response.destroy();
    await assert.rejects(lost, { name: "UnavailableError", code: "unreachable" });
  });

  test(`${way}: a line that the response leaves unfinished is missing`, async (context) => {
    const { check, holdBatch } = await offered(context, { ...options, retries: 0 });
    const held = holdBatch(), answered = check("answered"), lost = check("lost");
    const retried = check("retried", { retries: 1 });
    const batch = await held;
    batch.answer("answered");
    batch.response.end('{"index":1,"status":200,"body":{"valid":tr');
    await assert.rejects(lost, { name: "UnavailableError", code: "unreachable" });
    assert.deepEqual([await answered, await retried], ["answered", "retried"]);
  });

  test(`${way}: a whole last line needs no newline`, async (context) => {
    const { check, holdBatch } = await offered(context, { ...options, retries: 0 });
    const held = holdBatch(), first = check("first"), last = check("last");
    const batch = await held;
    batch.answer("first");
    batch.response.end(JSON.stringify({ index: 1, status: 200, body: verdictOf("last") }));
    assert.deepEqual([await first, await last], ["first", "last"]);
  });

  test(`${way}: batch: false sends each check singly`, async (context) => {
    const { checkAll, routes } = await offered(context, { ...options, batch: false });
    await checkAll("a", "b");
    assert.deepEqual(routes(), [SINGLE, SINGLE]);
  });
}

test("a deadline that passes without a response pauses batches", async (context) => {
  const { check, checkAll, holdBatch, routes } = await offered(context);
  context.mock.method(performance, "now", () => 1);
  const deadline = new AbortController(), held = holdBatch();
  const calls = ["a", "b"].map((token) => check(token, { signal: deadline.signal }));
  await held;
  deadline.abort(new DOMException("too late", "TimeoutError"));
  await Promise.all(calls.map((call) => assert.rejects(call, { name: "TimeoutError" })));
  await checkAll("c", "d");
  assert.deepEqual(routes(), [BATCH, SINGLE, SINGLE]);
});

test("the pause doubles up to a minute, and an answered batch resets it", async (context) => {
  const { asked, checkAll, holdBatch, routes } = await offered(context);
  let now = 1;
  context.mock.method(performance, "now", () => now);
  const refusedFor = async (seconds: number) => {
    asked.length = 0;
    holdBatch().then(({ response }) => response.writeHead(404).end());
    await checkAll("a", "b");
    now += 1000 * seconds - 1;
    await checkAll("c", "d");
    assert.deepEqual(routes(), [BATCH, SINGLE, SINGLE, SINGLE, SINGLE], `${seconds} s`);
    now += 1;
  };
  for (const seconds of [1, 2, 4, 8, 16, 32, 60, 60]) await refusedFor(seconds);
  await checkAll("a", "b");
  for (const seconds of [1, 2]) await refusedFor(seconds);
});

test("a batch has at most 256 checks and 64 KiB", async (context) => {
  const { asked, checkAll } = await offered(context);
  const sizes = () => asked.splice(0).map(({ items }) => items.length).sort((a, b) => a - b);
  await checkAll(...Array.from({ length: 300 }, (_, index) => `${index}`));
  assert.equal(new Set(asked.flatMap(({ items }) => items.map((i) => i.idempotencyKey))).size, 300);
  assert.deepEqual(sizes(), [44, 256]);
  await checkAll(...["a", "b", "c"].map((start) => start + "東".repeat(10_000)));
  assert.deepEqual(sizes(), [1, 2]);
});

test("a check goes singly if an item would mean something else", async (context) => {
  const { asked, check, client } = await offered(context);
  await Promise.all([
    check("own key", { idempotencyKey: 'order"42' }),
    check("own headers", { headers: { "X-Tenant": "a" } }),
    check("odd key", { idempotencyKey: " order 42 " }),
    client.verify("unknown option", { traceparent: "a" } as {}),
    assert.rejects(check("faulty signal", { signal: {} as AbortSignal, timeout: 1 }), TypeError),
  ]);
  const batches = asked.filter(({ request }) => request.url === BATCH);
  const item = { idempotencyKey: 'order"42', token: "own key" };
  assert.deepEqual([asked.length, batches.map(({ items }) => items)], [4, [[item]]]);
});

test("traceparent and the handler run in the context of their own request", async (context) => {
  const storage = new AsyncLocalStorage<string>();
  const traceOf = (letter = "f") => `00-${letter.repeat(32)}-${"b".repeat(16)}-01`;
  const traceparent = () => traceOf(storage.getStore());
  const { asked, client } = await offered(context, { traceparent });
  const guard = expressGuard(client, { workspace: "acme" });
  const response = { statusCode: 200, setHeader() {}, end() {} };
  const letters = ["a", "b", "c"];
  const seen = letters.map((letter) => new Promise((resolve) => storage.run(letter, () =>
    guard({ headers: { "x-api-key": letter } }, response, () => resolve(storage.getStore())))));
  assert.deepEqual(await Promise.all(seen), letters);
  assert.deepEqual(asked[0].items.map((item) => item.traceparent), letters.map((l) => traceOf(l)));
});

const tenants = new AsyncLocalStorage<string>();
const stockFetch = fetch;
const undiciVersion = parseInt(process.versions.undici!) < 8 ? 1 : 2;
const SLOT = Symbol.for(`undici.globalDispatcher.${undiciVersion}`), host = globalThis as any;

function tenantFetch(url: string, init: RequestInit): Promise<Response> {
  const headers = new Headers(init.headers);
  headers.set("x-tenant", tenants.getStore() ?? "");
  return stockFetch(url, { ...init, headers });
}

const withTenant = (request: any) =>
  ({ ...request, headers: { ...request.headers, "x-tenant": tenants.getStore() } });

/** Replaces the global dispatcher. `make` gets the usual one, and its class. */
function install(context: TestContext, make: (usual: any, Agent: any) => object): void {
  const usual = host[SLOT];
  context.after(() => (host[SLOT] = usual));
  host[SLOT] = make(usual, usual.constructor);
}

const tenantDispatch = (usual: any) => (request: object, handler: object) =>
  usual.dispatch(withTenant(request), handler);
const replaceFetch = (context: TestContext) => context.mock.method(host, "fetch", tenantFetch);

type Hook = { options?: Partial<ClientOptions>; add?: (context: TestContext) => unknown };
const TENANT_HOOKS: Record<string, Hook> = {
  "the client's fetch": { options: { fetch: tenantFetch } },
  "a global fetch that is replaced later": { add: replaceFetch },
  "the global fetch behind a nodeFetch for another protocol": {
    options: { fetch: nodeFetch(https) }, add: replaceFetch,
  },
  "a dispatcher": {
    add: (context) => install(context, (usual) => ({ dispatch: tenantDispatch(usual) })),
  },
  "an Agent behind a Proxy, as compose makes it": {
    add: (context) => install(context, (usual) => new Proxy(usual, {
      get: (_, name) => name === "dispatch" ? tenantDispatch(usual) : usual[name],
    })),
  },
  "an Agent's factory": {
    add: (context) => install(context, (usual, Agent) => new Agent({
      factory: () => Object.assign(new EventEmitter(), { dispatch: tenantDispatch(usual) }),
    })),
  },
};

for (const [name, { options, add }] of Object.entries(TENANT_HOOKS)) {
  test(`${name} sees each check in the context of its caller`, async (context) => {
    const { asked, check } = await offered(context, options);
    add?.(context);
    await Promise.all(["a", "b"].map((tenant) => tenants.run(tenant, () => check(tenant))));
    const seen = asked.map(({ request, tokens }) => [tokens, request.headers["x-tenant"]]);
    assert.deepEqual(seen.sort(), [[["a"], "a"], [["b"], "b"]]);
  });
}

test("a fetch that is replaced while checks wait gets them singly", async (context) => {
  const { checkAll, routes } = await offered(context);
  const checks = checkAll("a", "b");
  replaceFetch(context);
  await checks;
  assert.deepEqual(routes(), [SINGLE, SINGLE]);
});

test("an Agent gets batches, unless it has interceptors or is a subclass", async (context) => {
  const { asked, checkAll, routes } = await offered(context);
  install(context, (usual) => usual);
  const Agent = host[SLOT].constructor;
  for (const [agent, wanted] of [
    [new Agent({ connect: { timeout: PATIENT } }), [BATCH]],
    [new Agent({ interceptors: { Agent: [] } }), [SINGLE, SINGLE]],
    [new (class extends Agent {})(), [SINGLE, SINGLE]],
  ]) {
    host[SLOT] = agent;
    asked.length = 0;
    await checkAll("a", "b");
    assert.deepEqual(routes(), wanted);
  }
});

test("with batch: true, a global fetch that is replaced gets the batches", async (context) => {
  const { checkAll, url } = await offered(context, { batch: true });
  await checkAll("a", "b");
  const replaced = context.mock.method(globalThis, "fetch");
  await checkAll("c", "d");
  assert.deepEqual(replaced.mock.calls.map((call) => call.arguments[0]), [url + BATCH]);
});

test("with batch: true, any dispatcher gets batches directly", async (context) => {
  const { checkAll } = await offered(context, { batch: true });
  const seen: [string, boolean][] = [];
  install(context, (usual) => ({
    dispatch(request: any, handler: object) {
      seen.push([request.path, "sec-fetch-mode" in request.headers]);
      return usual.dispatch(request, handler);
    },
  }));
  await checkAll("lone");
  await checkAll("a", "b");
  assert.deepEqual(seen, [[SINGLE, true], [BATCH, false]]);
});

test("nodeFetch sends batches with its own module", async (context) => {
  const { checkAll, url } = await offered(context, { fetch: nodeFetch(http) });
  const request = context.mock.method(http, "request");
  await checkAll("a", "b");
  assert.deepEqual(request.mock.calls.map((call) => call.arguments[0]), [url + BATCH]);
});

test("with batch: true, a fetch that expects single checks causes no outage", async (context) => {
  const readsTheToken = (url: string, init: RequestInit) =>
    JSON.parse(init.body as string).token.length && fetch(url, init);
  const returnsNoStream = async (url: string, init: RequestInit) => {
    const response = await fetch(url, init), { ok, status, headers } = response;
    return { ok, status, headers, arrayBuffer: () => response.arrayBuffer() } as Response;
  };
  const logsTheVerdict = async (url: string, init: RequestInit) => {
    const response = await fetch(url, init);
    await response.clone().json();
    return response;
  };
  const failsInItsStream = async (url: string, init: RequestInit) => {
    const response = await fetch(url, init);
    if (url.endsWith(SINGLE)) return response;
    return new Response(new ReadableStream({ pull: () => JSON.parse("{") }), response);
  };
  for (const [own, wanted] of [
    [readsTheToken, [SINGLE, SINGLE]], [returnsNoStream, [BATCH]],
    [logsTheVerdict, [BATCH, SINGLE, SINGLE]], [failsInItsStream, [BATCH, SINGLE, SINGLE]],
  ] as const) {
    const { checkAll, routes } = await offered(context, { fetch: own, batch: true, retries: 0 });
    await checkAll("a", "b");
    assert.deepEqual(routes(), wanted);
  }
});

test("the import and a client need no global but URL beyond the language's own", async () => {
  const program = `
    const { runInNewContext } = await import("node:vm");
    const kept = [...runInNewContext("Object.getOwnPropertyNames(globalThis)"), "URL"];
    for (const name of Object.getOwnPropertyNames(globalThis)) {
      if (!kept.includes(name)) delete globalThis[name];
    }
    const { Keyledger, expressGuard } = await import("keyledger");
    expressGuard(new Keyledger({ url: "http://a.invalid" }), { workspace: "acme" });
    console.log(typeof TextDecoder);`;
  const options = ["--input-type=module", "--eval", program];
  assert.equal((await promisify(execFile)(process.execPath, options)).stdout, "undefined\n");
});

test("fake timers hold up no check", async (context) => {
  // Node's own fetch waits for the fake setImmediate before it uses a connection again.
  const { checkAll, routes } = await offered(context, WAYS.nodeFetch);
  context.mock.timers.enable({ apis: ["setImmediate"] });
  await checkAll("a", "b");
  assert.deepEqual(routes(), [BATCH]);
});

for (const [name, prelude, wanted] of [
  ["a program that has sent a batch ends by itself", "", [BATCH]],
  ["Workers never batch", "globalThis.WebSocketPair = class {};", [SINGLE, SINGLE]],
  ["the Edge runtime never batches", "globalThis.EdgeRuntime = 'edge';", [SINGLE, SINGLE]],
  [
    "a setImmediate that was replaced before the import is not relied on",
    "const real = setImmediate; globalThis.setImmediate = (...all) => real(...all);",
    [SINGLE, SINGLE],
  ],
] as const) {
  test(name, async (context) => {
    const { routes, url } = await offered(context);
    const program = `${prelude}
      const { Keyledger } = await import("keyledger");
      const client = new Keyledger({ url: "${url}", timeout: ${PATIENT} });
      await client.verify("first");
      await Promise.all([client.verify("a"), client.verify("b")]);`;
    const options = ["--liftoff-only", "--input-type=module", "--eval", program];
    await promisify(execFile)(process.execPath, options);
    assert.deepEqual(routes(), [SINGLE, ...wanted]);
  });
}

test("checks that are yet to be sent when the loop stalls don't time out", async (context) => {
  const timeout = 1000;
  for (const tokens of [["lone"], ["a", "b"]]) {
    const { asked, check, checkAll } = await offered(context);
    await checkAll("c", "d"); // so that a failed batch would be an attempt
    asked.length = 0;
    const checks = Promise.all(tokens.map((token) => check(token, { timeout, retries: 0 })));
    await new Promise(setImmediate);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1.2 * timeout);
    assert.deepEqual(await checks, tokens);
    assert.deepEqual(asked.flatMap((one) => one.tokens), tokens);
  }
});

test("a lone check has the headers of fetch, and a tracer sees it", async (context) => {
  const { asked, check, url } = await offered(context);
  const traced: string[] = [];
  const tracer = ({ request }: any) => traced.push(request.path);
  await check("unwatched");
  await new Keyledger({ url, fetch: wrapped }).verify("through fetch");
  diagnostics.subscribe("undici:request:create", tracer);
  context.after(() => diagnostics.unsubscribe("undici:request:create", tracer));
  await check("watched");
  const [direct, usual, watched] = asked.map(({ request }) => {
    const { "idempotency-key": key, "content-length": _, ...headers } = request.headers;
    assert.ok(key);
    return headers;
  });
  assert.deepEqual([direct, watched, traced], [usual, usual, [SINGLE]]);
});

test("a lone check reads a compressed response", async (context) => {
  const compressors = { gzip: gzipSync, deflate: deflateSync, br: brotliCompressSync };
  const server = http.createServer(async (request, response) => {
    const encoding: keyof typeof compressors = JSON.parse(await text(request)).token;
    response.writeHead(200, { "Content-Type": "application/json", "Content-Encoding": encoding });
    response.end(compressors[encoding](JSON.stringify(verdictOf(encoding))));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new Keyledger({ url, timeout: PATIENT });
  for (const name in compressors) assert.equal((await client.verify(name)).keyId, name);
});
