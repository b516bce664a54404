// The TypeScript library with its defaults. library_defaults.py describes the routes.
import { createServer } from "node:http";
import { Keyledger, expressGuard, keyOf } from "keyledger";

const workspace = "hostreach";
const client = new Keyledger({ url: "http://127.0.0.1:8470", token: process.env.KEYLEDGER_TOKEN });
const one = expressGuard(client, { workspace });
const guards = {
  "/items": [one, one, one],
  "/stacked": [1, 4].map((cost) => expressGuard(client, { workspace, cost })),
};

const calls = {
  async "/calls"(token, id) {
    const verdict = await client.verify(token);
    await client.charge(id, { cost: 10 });
    await client.refund(id, { cost: 3 });
    await client.keys.list(workspace).next();
    await client.statements.list(workspace);
    await client.usage.rank(workspace);
    await client.keys.rotate(id);
    return verdict.code;
  },
  async "/unset"(token, id) {
    const verdict = await client.verify(token, { cost: undefined, scopes: null });
    await client.keys.update(id, { name: "Bob", expiresAt: null, quota: undefined });
    await client.keys.list(workspace, { owner: undefined, status: null }).next();
    await client.statements.list(workspace, { endedAfter: undefined });
    await client.statements.list(workspace, { period: undefined });
    return verdict.code;
  },
};

createServer((request, response) => {
  const { url, headers } = request;
  const respond = (status, text) => response.writeHead(status).end(text);
  const pass = ([guard, ...later]) => {
    if (!guard) return respond(url === "/failing" ? 500 : 200, keyOf(request)?.name ?? "nobody");
    guard(request, response, (error) => (error ? respond(500, String(error)) : pass(later)));
  };
  if (!calls[url]) return pass(guards[url] ?? [one]);
  calls[url](headers["x-api-key"], headers["x-key-id"])
    .then((code) => respond(200, code), (error) => respond(500, String(error)));
}).listen(9000, "127.0.0.1");
