// What only this library does with several guards, refundOn and tokenFrom, on a scripted `fetch`.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { execFile } from "node:child_process";
import { EventEmitter, once } from "node:events";
import http from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import type { TestContext } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { inspect, promisify } from "node:util";
import { getRequestListener } from "@hono/node-server";
import express from "express";
import fastify from "fastify";
import { Hono } from "hono";
import { proxy } from "hono/proxy";
import { expressGuard, fastifyGuard, guard, honoGuard, Keyledger, refundRequest } from "keyledger";
import type { GuardOptions, KeyledgerError } from "keyledger";

type Options = Partial<GuardOptions<unknown>>;
type Refunder = (receipt: string) => unknown;

const workspace = "acme";
const KEY = { "X-Api-Key": "secret" };
const REFUNDING = { workspace, refundOn: [500] };

// Only what the transport reads. It settles within a turn, which a real Response needn't.
function reply(body: object, status = 200): Response {
  const arrayBuffer = async () => Buffer.from(JSON.stringify(body));
  const headers = new Headers({ "Content-Type": "application/json" });
  return { ok: status === 200, status, headers, arrayBuffer, json: async () => body } as never;
}

/** A ledger that allows everything. A refund succeeds unless `onRefund` gives a response. */
function ledger(onRefund: Refunder = () => {}, headers = {}) {
  const checks: { paid: string | null; body: any }[] = [];
  const refunds: string[] = [];
  const fetch = async (url: string, init: RequestInit) => {
    const body = JSON.parse(init.body as string), sent = init.headers as Headers;
    if (url.endsWith(":refund")) {
      refunds.push(body.receipt);
      return (await onRefund(body.receipt)) as Response ?? reply({ keyId: "k", refunded: 1 });
    }
    checks.push({ paid: sent.get("x-keyledger-paid"), body });
    const receipt = sent.has("x-keyledger-receipt") ? `r${checks.length}` : undefined;
    return reply({ valid: true, keyId: "k", receipt, answer: { headers } });
  };
  const client = new Keyledger({ url: "http://a.invalid", fetch, retries: 0, timeout: 2 ** 30 });
  return { client, checks, refunds, paid: () => checks.map(({ paid }) => paid) };
}

const requestTo = (path = "/") => new Request(`http://app.invalid${path}`, { headers: KEY });
const failure = () => new Response(null, { status: 500 });

/** A guard whose handler always fails. */
function failing(client: Keyledger, options: Options = {}) {
  const errors: KeyledgerError[] = [];
  const onError = (error: unknown) => errors.push(error as KeyledgerError);
  const handler = guard(client, { ...REFUNDING, onError, ...options }, failure);
  const request = requestTo();
  const visit = async (times = 1) => {
    for (let count = 0; count < times; count++) assert.equal((await handler(request)).status, 500);
    await turn();
  };
  return { errors, visit };
}

/** Replaces the clock and the timers. Returns a function that lets seconds pass. */
function fakeTime(context: TestContext) {
  let now = 0;
  context.mock.method(performance, "now", () => now);
  context.mock.timers.enable({ apis: ["setTimeout"] });
  return async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      now += 1000;
      context.mock.timers.tick(1000);
      await turn();
    }
  };
}

async function listening(context: TestContext, listener: http.RequestListener): Promise<string> {
  const server = http.createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function statusAt(url: string): Promise<number> {
  const [response] = await once(http.get(url, { headers: KEY }), "response");
  await once(response.resume(), "end");
  return response.statusCode;
}

test("bad values of refundOn and tokenFrom are refused at set-up", () => {
  const { client } = ledger();
  const refused = (name: string, options: object) => {
    for (const adapter of [guard, expressGuard, fastifyGuard, honoGuard] as Function[]) {
      assert.throws(() => adapter(client, { workspace, ...options }), RegExp(name));
    }
  };
  for (const refundOn of [500, "5xx", true, false, ["500"], [99], [600], [1.5], function* () {}]) {
    refused("refundOn", { refundOn });
  }
  for (const tokenFrom of [
    "apikey", { header: "apikey" }, ["apikey"], [null], [{ header: "" }], [{ query: 1 }],
    [{ header: "a", scheme: "" }], [{ header: "a", cookie: "b" }], Array(9).fill({ query: "a" }),
    [{ header: "X-Api-Key", scheme: "Token" }], [{ header: "a" }, { header: "A", scheme: "b" }],
    [{ header: "Origin" }], [{ header: "referer" }],
  ]) {
    refused("tokenFrom", { tokenFrom });
  }
  refused("tokenFrom", { tokenFrom: [{ query: "a" }], token: () => "t" });
  for (const name of ["refund_on", "refundon", "RefundOn"]) refused("refundOn", { [name]: [500] });
  for (const name of ["token_from", "tokenfrom"]) refused("tokenFrom", { [name]: [] });
  refused("refundOn", { refund_on: () => true });
});

test("a denial that the handler drops refunds nothing", async () => {
  const { client, refunds } = ledger();
  const inner = guard(client, { workspace, check: () => Promise.reject(), onError() {} }, failure);
  const outer = guard(client, { workspace, refundOn: [404] }, async (request) => {
    assert.equal((await inner(request)).status, 500);
    return new Response();
  });
  await outer(requestTo());
  await turn();
  assert.deepEqual(refunds, []);
});

test("a lone guard gives verify two arguments, and none of its own options", async (context) => {
  const { client } = ledger();
  const verify = context.mock.method(client, "verify");
  await guard(client, { workspace, tokenFrom: [{ query: "a" }] }, failure)(requestTo());
  const asked = { workspace, ip: null, origin: null, answer: true };
  assert.deepEqual(verify.mock.calls[0].arguments, ["secret", asked]);
});

test("verify refuses a paid that is no header", async () => {
  const { client, checks } = ledger();
  for (const paid of [{ keyId: 'k","cost":"0', units: 1 }, { keyId: "k", units: -1 }, "k 1"]) {
    await assert.rejects(client.verify("t", {}, { paid: paid as never }), TypeError);
  }
  assert.deepEqual(checks, []);
});

test("a Request that is used again pays again", async () => {
  const { client, paid } = ledger();
  const request = requestTo();
  let release = () => {};
  const held = new Promise<Response>((resolve) => (release = () => resolve(new Response())));
  const handler = guard(client, { workspace }, () => held);
  const calls = [handler(request), handler(request)];
  await turn();
  calls.push(handler(request));
  release();
  await Promise.all(calls);
  await guard(client, { workspace }, failure)(request);
  const app = new Hono().use(honoGuard(client, { workspace })).get("/", failure);
  await app.fetch(request);
  await app.fetch(request);
  assert.deepEqual(paid(), Array(6).fill(null));
});

test("a Request that is passed on for each item of a batch pays from the second", async () => {
  for (const isHono of [false, true]) {
    const { client, paid } = ledger();
    const item = isHono
      ? new Hono().use(honoGuard(client, { workspace })).get("/", failure).fetch
      : guard(client, { workspace }, failure);
    await guard(client, { workspace }, async (request) => {
      await Promise.all([item(request), item(request)]);
      return item(request);
    })(requestTo());
    assert.deepEqual(paid(), [null, "k 1", null, null]);
  }
});

test("in Hono, an attempt after a refunded one pays, and has its own status", async () => {
  const { client, paid, refunds } = ledger();
  const middleware = honoGuard(client, REFUNDING);
  const app = new Hono().get("/", async (context) => {
    for (const status of [500, 200]) {
      await middleware(context, async () => void (context.res = new Response(null, { status })));
    }
    return context.res;
  });
  assert.equal((await app.fetch(requestTo())).status, 200);
  await turn();
  assert.deepEqual([paid(), refunds], [[null, null], ["r1"]]);
});

test("a Node request pays again with another response, and shows nothing of its bill", async () => {
  const { client, paid } = ledger();
  const request = { headers: {} }, options = { ...REFUNDING, token: () => "secret" };
  const [first, second] = [0, 1].map(() => ({ statusCode: 200, setHeader() {}, end() {} }));
  for (const response of [first, first, second]) {
    await new Promise((next) => expressGuard(client, options)(request, response, next));
  }
  assert.deepEqual(paid(), [null, "k 1", null]);
  assert.equal(inspect(request, { showHidden: true }), "{ headers: {} }");
});

test("Hono and guard share a request, in either order", async () => {
  const { client, paid, refunds } = ledger();
  const inner = guard(client, { workspace, cost: 3 }, failure);
  const app = new Hono().use(honoGuard(client, { workspace, cost: 2 }));
  app.get("/", (context) => inner(context.req.raw));
  await guard(client, REFUNDING, (request) => app.fetch(request))(requestTo());
  await turn();
  assert.deepEqual([paid(), refunds], [[null, "k 1", "k 2"], ["r1", "r2", "r3"]]);
});

test("Hono's guards share a context, also in turn and with a replaced Request", async () => {
  const { client, paid, refunds } = ledger();
  const first = honoGuard(client, REFUNDING);
  const app = new Hono().use(async (context, next) => {
    await first(context, async () => {});
    context.req.raw = new Request(context.req.raw);
    await next();
  });
  await app.use(honoGuard(client, { workspace })).get("/", failure).fetch(requestTo());
  await turn();
  assert.deepEqual([paid(), refunds], [[null, "k 1"], ["r1", "r2"]]);
});

test("Hono behind Express shares the request, but its sub-requests pay", async (context) => {
  const { client, paid } = ledger();
  const hono = new Hono().use(honoGuard(client, { workspace }));
  hono.get("/item", (c) => c.text("item"));
  hono.get("/", (c) => hono.fetch(requestTo("/item"), c.env));
  const listener = getRequestListener(hono.fetch, { overrideGlobalObjects: false });
  const app = express().use(expressGuard(client, { workspace }), listener);
  assert.equal(await statusAt(await listening(context, app)), 200);
  assert.deepEqual(paid(), [null, "k 1", null]);
});

test("Fastify shares the request with Express middleware", async () => {
  const { client, paid, refunds } = ledger();
  const middleware = expressGuard(client, REFUNDING);
  const app = fastify();
  app.addHook("onRequest", ({ raw }, reply, done) => middleware(raw, reply.raw, () => done()));
  app.addHook("preHandler", fastifyGuard(client, { workspace }));
  app.get("/", () => Promise.reject(Error()));
  assert.equal((await app.inject({ url: "/", headers: KEY })).statusCode, 500);
  await turn();
  assert.deepEqual([paid(), refunds], [[null, "k 1"], ["r1", "r2"]]);
});

test("the status after error handlers decides", async (context) => {
  for (const [refundOn, expected] of [[[500], 0], [[418], 3]] as const) {
    const { client, refunds } = ledger();
    const options = { workspace, refundOn };
    const handler = () => Promise.reject(new Error());
    const hono = new Hono().use(honoGuard(client, options)).get("/", handler);
    await hono.onError((_, c) => c.text("", 418)).fetch(requestTo());
    const quick = fastify().addHook("onRequest", fastifyGuard(client, options)).get("/", handler);
    await quick.setErrorHandler((_, __, reply) => reply.code(418).send()).inject({ url: "/" });
    const teapot: express.ErrorRequestHandler = (_, __, response, ___) => response.sendStatus(418);
    const app = express().use(expressGuard(client, options), handler).use(teapot);
    assert.equal(await statusAt(await listening(context, app)), 418);
    await turn();
    assert.equal(refunds.length, expected);
  }
});

test("a status that is set after the head has gone refunds nothing", async (context) => {
  const { client, refunds } = ledger();
  const app = express().use(expressGuard(client, REFUNDING), (_, response) => {
    response.write("a");
    response.status(500).end();
  });
  assert.equal(await statusAt(await listening(context, app)), 200);
  await turn();
  assert.deepEqual(refunds, []);
});

test("a check that outlasts its response is refunded", async () => {
  const { client, refunds } = ledger();
  const response = { statusCode: 500, setHeader() {}, end() {} };
  const passed = new Promise((next) =>
    expressGuard(client, REFUNDING)({ headers: {} }, response, next));
  response.end();
  await passed;
  await turn();
  assert.deepEqual(refunds, ["r1"]);
});

test("without refundOn, a response is left alone, and a list is not repeated", async () => {
  const { client } = ledger(undefined, { Vary: "Origin" });
  const request = { headers: {} }, headers = new Map([["Vary", "Accept"]]), end = () => {};
  const response = {
    statusCode: 200, end,
    getHeader: headers.get.bind(headers), setHeader: headers.set.bind(headers),
  };
  for (let guards = 0; guards < 2; guards++) {
    await new Promise((next) => expressGuard(client, { workspace })(request, response, next));
  }
  assert.deepEqual([response.end, headers.get("Vary")], [end, "Accept, Origin"]);
});

test("an exception is passed on and refunded; an upgrade without a response isn't", async () => {
  const { client, refunds } = ledger();
  const options = { workspace, refundOn: () => true }, thrown = { own: true };
  const handler = () => Promise.reject(thrown);
  const hono = new Hono().use(honoGuard(client, options)).get("/", handler);
  // Hono would otherwise turn it into a response before the guard sees it.
  hono.onError((error) => Promise.reject(error.cause));
  for (const app of [guard(client, options, handler), hono.fetch]) {
    await assert.rejects(async () => app(requestTo()), (error) => error === thrown);
  }
  assert.equal(await guard(client, options, () => undefined!)(requestTo()), undefined);
  await turn();
  assert.deepEqual(refunds, ["r1", "r2"]);
});

test("an async rule is awaited, and a generator is no result", async () => {
  for (const [refundOn, refunded, reported] of [
    [async () => true, 1, 0], [async () => false, 0, 0], [() => Promise.reject(Error()), 0, 1],
    [() => (function* () {})() as never, 0, 1],
  ] as const) {
    const { client, refunds } = ledger();
    const { errors, visit } = failing(client, { refundOn });
    await visit();
    assert.deepEqual([refunds.length, errors.length], [refunded, reported], String(refundOn));
  }
});

test("waitUntil gets the refund", async () => {
  const done: string[] = [];
  const { client } = ledger(async (receipt) => void done.push(await turn(receipt)));
  const hono = new Hono().use(honoGuard(client, REFUNDING)).get("/", failure);
  for (const app of [guard(client, REFUNDING, failure), hono.fetch] as Function[]) {
    const work: Promise<unknown>[] = [];
    await app(requestTo(), {}, { waitUntil: (promise: Promise<unknown>) => work.push(promise) });
    assert.deepEqual(done, []);
    await Promise.all(work);
    assert.equal(done.splice(0).length, 1);
  }
});

test("eight refunds are in flight, each in the context of its own request", async () => {
  const storage = new AsyncLocalStorage<string>();
  const releases: (() => void)[] = [], contexts: unknown[] = [];
  const { client, refunds } = ledger(() => {
    contexts.push(storage.getStore());
    return new Promise<void>((release) => releases.push(release));
  });
  for (let count = 1; count <= 10; count++) await storage.run(`r${count}`, failing(client).visit);
  for (const sent of [8, 9, 10, 10]) {
    assert.equal(refunds.length, sent);
    releases.shift()!();
    await turn();
  }
  assert.deepEqual(contexts, refunds);
  for (const release of releases) release();
  storage.disable();
});

test("the queue holds 10,000 refunds", async () => {
  const verdict = { valid: true, keyId: "k", receipt: "r", answer: { headers: {} } };
  const client = { verify: async () => verdict, refundCheck: () => new Promise(() => {}) };
  const { errors, visit } = failing(client as never);
  await visit(8 + 10_000);
  assert.equal(errors.length, 0);
  await visit();
  assert.match(errors[0].message, /too many refunds/);
});

test("a refund is retried with backoff for ten minutes, and then reported", async (context) => {
  const pass = fakeTime(context);
  for (const refusal of [reply({}, 503), reply({ code: "check_not_recorded" }, 409)]) {
    const start = performance.now(), seconds: number[] = [];
    const { client } = ledger(() => (seconds.push((performance.now() - start) / 1000), refusal));
    const { errors, visit } = failing(client);
    await visit();
    await pass(570);
    assert.equal(errors.length, 0);
    await pass(100);
    assert.deepEqual([seconds.slice(0, 8), seconds.at(-1)], [[0, 1, 3, 7, 15, 31, 61, 91], 571]);
    assert.deepEqual(errors.map(({ code }) => code), ["refund_failed"]);
  }
});

test("refunds that wait for a retry hold up no other", async (context) => {
  const pass = fakeTime(context);
  for (const refusal of [reply({}, 503), reply({ code: "check_not_recorded" }, 409)]) {
    const { client, refunds } = ledger((receipt) => receipt === "r21" ? undefined : refusal);
    await failing(client).visit(21);
    await pass(5);
    assert.equal(refunds.filter((receipt) => receipt === "r21").length, 1);
  }
});

test("failed refunds are reported once a minute, with their count", async (context) => {
  const pass = fakeTime(context);
  const { client } = ledger(() => reply({ code: "invalid_receipt", detail: "forged" }, 400));
  const { errors, visit } = failing(client);
  await visit(4);
  await pass(59);
  assert.equal(errors.length, 1);
  await pass(120);
  const messages = errors.map(({ message }) => message);
  assert.deepEqual(messages, ["1 refund failed: forged", "3 refunds failed: forged"]);
  assert.doesNotMatch(inspect(errors), /secret/);
});

test("a process ends after its first attempts, although refunds are left", async (context) => {
  const paths: string[] = [];
  const url = await listening(context, (request, response) => {
    paths.push(request.url!);
    response.writeHead(503).end();
  });
  const program = `
    import { guard, Keyledger } from "keyledger";
    const client = new Keyledger({ url: "${url}", token: "own", retries: 0, timeout: 600000 });
    client.verify = async () => ({ valid: true, receipt: "r", answer: { headers: {} } });
    const fail = () => new Response(null, { status: 500 });
    const handler = guard(client, { workspace: "acme", refundOn: [500] }, fail);
    for (let count = 0; count < 100; count++) await handler(new Request("http://app.invalid/"));`;
  const options = ["--liftoff-only", "--input-type=module", "--eval", program];
  const { stderr } = await promisify(execFile)(process.execPath, options);
  assert.deepEqual([new Set(paths), stderr], [new Set(["/v1/verify:refund"]), ""]);
  assert(paths.length < 100);
});

test("waitForRefunds waits for rules and retries, until its timeout", async (context) => {
  const pass = fakeTime(context);
  const { client, refunds } = ledger(() => refunds.length < 3 ? reply({}, 503) : undefined);
  guard(client, REFUNDING, () => new Promise(() => {}))(requestTo());
  await turn();
  assert.equal(await client.waitForRefunds(), true);
  await guard(client, { workspace, refundOn: () => turn(true) }, failure)(requestTo());
  const waits = [2000, 9000].map(async (ms) => [await client.waitForRefunds(ms), refunds.length]);
  await turn();
  await pass(4);
  assert.deepEqual(await Promise.all(waits), [[false, 2], [true, 3]]);
  await assert.rejects(client.waitForRefunds(NaN), TypeError);
});

test("waitForRefunds keeps a process alive for a retry, and no longer", async (context) => {
  let attempts = 0;
  const url = await listening(context, (_, response) => {
    response.writeHead(++attempts === 1 ? 503 : 200, { "Content-Type": "application/json" });
    response.end('{"refunded":1}');
  });
  const program = `
    import { guard, Keyledger } from "keyledger";
    const client = new Keyledger({ url: "${url}", token: "own", retries: 0, timeout: 600000 });
    client.verify = async () => ({ valid: true, receipt: "r", answer: { headers: {} } });
    const fail = () => new Response(null, { status: 500 });
    await guard(client, { workspace: "acme", refundOn: [500] }, fail)(new Request("${url}"));
    console.log(String(await client.waitForRefunds(Infinity)));`;
  const options = ["--liftoff-only", "--input-type=module", "--eval", program];
  const { stdout } = await promisify(execFile)(process.execPath, options);
  assert.deepEqual([stdout, attempts], ["true\n", 2]);
});

test("a request that pays again keeps the place of its token", async () => {
  const { client, checks, paid } = ledger();
  const inner = guard(client, { workspace }, failure);
  const twice = async (request: Request) => (await inner(request), inner(request));
  const outer = guard(client, { workspace, tokenFrom: [{ query: "key" }] }, twice);
  await outer(new Request("http://app.invalid/?key=secret"));
  assert.deepEqual(checks.map(({ body }) => body.token), ["secret", "secret", "secret"]);
  assert.deepEqual(paid(), [null, "k 1", null]);
});

test("a preflight is answered although its URL has the token", async () => {
  const { client, checks } = ledger();
  const tokenFrom = [
    { query: "key" }, { header: "Key", scheme: "A" }, { header: "key", scheme: "B" },
  ];
  const headers = { "Access-Control-Request-Method": "POST" };
  const request = new Request("http://app.invalid/?key=secret", { method: "OPTIONS", headers });
  const response = await guard(client, { workspace, tokenFrom }, failure)(request);
  assert.deepEqual(
    [response.status, response.headers.get("Access-Control-Allow-Headers"), checks],
    [204, "Authorization, Content-Type, X-Api-Key, Key, *", []],
  );
});

test("the origin never has a query", async () => {
  const { client, checks } = ledger();
  const handler = guard(client, { workspace }, failure);
  for (const header of [
    ["Origin", "https://a.example?key=secret"], ["Referer", "https://a.example?key=secret"],
    ["Referer", "?key=secret//a.example"],
  ] as [string, string][]) {
    await handler(new Request("http://app.invalid/", { headers: [header] }));
  }
  const origins = checks.map(({ body }) => body.origin);
  assert.deepEqual(origins, ["https://a.example", "https://a.example", null]);
});

test("a client that hangs up on Hono's proxy pays for the backend's work", async (context) => {
  for (const isBehindExpress of [false, true]) {
    const { client, refunds } = ledger();
    const events = new EventEmitter();
    const [arrived, ended] = [once(events, "arrived"), once(events, "ended")];
    const backend = await listening(context, () => events.emit("arrived"));
    const app = new Hono().use(honoGuard(client, REFUNDING));
    app.all("/", (c) => proxy(backend, { raw: c.req.raw }).catch(failure));
    const inner = getRequestListener(app.fetch, { overrideGlobalObjects: false });
    const listener: http.RequestListener = (request, response) =>
      inner(request, response).finally(() => events.emit("ended"));
    const outer = express().use(expressGuard(client, REFUNDING), listener);
    const url = await listening(context, isBehindExpress ? outer : listener);
    const request = http.get(url, { headers: KEY }).on("error", () => {});
    await arrived;
    request.destroy();
    await ended;
    assert.equal(await client.waitForRefunds(), true);
    assert.deepEqual(refunds, []);
  }
});

test("a handler can't refund through a Request that has paid for several items", async () => {
  const { client, refunds } = ledger();
  const request = requestTo();
  const item = guard(client, REFUNDING, () => new Response());
  await Promise.all([item(request), item(request)]);
  assert.equal(refundRequest(request), false);
  await client.waitForRefunds();
  assert.deepEqual(refunds, []);
});

test("a deadline is no hang-up, and a handler's own refund outranks a hang-up", async () => {
  const deadline = new DOMException("too slow", "TimeoutError");
  for (const [reason, isAsked, wanted] of [
    [undefined, false, []], [deadline, false, ["r1"]], [undefined, true, ["r1"]],
  ] as const) {
    const { client, refunds } = ledger();
    const controller = new AbortController();
    const handler = guard(client, REFUNDING, (request) => {
      controller.abort(reason);
      if (isAsked) refundRequest(request);
      return failure();
    });
    await handler(new Request(requestTo(), { signal: controller.signal }));
    await client.waitForRefunds();
    assert.deepEqual(refunds, wanted);
  }
});

test("a refund after the handler has returned reaches waitUntil, once", async () => {
  const { client, refunds } = ledger();
  const [request, unguarded, kept] = [requestTo(), requestTo(), [] as Promise<unknown>[]];
  const worker = { waitUntil: (work: Promise<unknown>) => kept.push(work) };
  const handler = (_: Request, __: unknown, ___: object) => new Response("begun");
  await guard(client, { workspace, refundOn: [] }, handler)(request, worker);
  await guard(client, { workspace }, handler)(unguarded, worker);
  await Promise.all(kept.splice(0));
  const results = [request, request, unguarded, {}].map(refundRequest);
  assert.deepEqual(results, [true, true, false, false]);
  await Promise.all(kept);
  assert.deepEqual(refunds, ["r1"]);
});

test("Express: a response that ends during the check is left alone", async (context) => {
  for (const [status, ...wanted] of [[500, [], ["r1"]], [202, ["the handler"], []]] as const) {
    const { client, refunds } = ledger(undefined, { RateLimit: "limit=1" });
    const reached: unknown[] = [];
    const app = express();
    app.use((_, response, next) => {
      next();
      response.status(status).end();
    });
    app.use(expressGuard(client, REFUNDING), () => reached.push("the handler"));
    app.use((error: unknown, _: unknown, __: unknown, ___: unknown) => reached.push(error));
    assert.equal(await statusAt(await listening(context, app)), status);
    await client.waitForRefunds();
    assert.deepEqual([reached, refunds], wanted);
  }
});

test("the scheme Basic gets a warning", (context) => {
  const warn = context.mock.method(console, "warn", () => {});
  const tokenFrom = [{ header: "Authorization", scheme: "basic" }];
  guard(ledger().client, { workspace, tokenFrom }, failure);
  assert.match(warn.mock.calls[0].arguments[0], /doesn't decode Basic/);
});
