// Compiled but never run: what the types must accept and reject.
import express from "express";
import fastify from "fastify";
import type { FastifyRequest } from "fastify";
import { Hono } from "hono";
import type { Context } from "hono";
import { expressGuard, fastifyGuard, guard, honoGuard, Keyledger, keyOf } from "keyledger";

const client = new Keyledger({ url: ["http://a", "http://b"], token: process.env.TOKEN });
const workspace = "acme";
const key = { name: "a", environment: "live", scopes: [], metadata: { plan: "gold" } };

(await client.keys.create(workspace, key)).token.length;
(await client.keys.rotate("id", { grace: "1h" }, { ifMatch: 1 })).token.length;
// @ts-expect-error: a repeat has no token
(await client.keys.create(workspace, key, { idempotencyKey: "order-42" })).token.length;
// @ts-expect-error: no such field
await client.keys.update("id", { nmae: "b" });
for await (const item of client.keys.list(workspace, { status: ["active"] })) item.revision;

(await client.customers.set(workspace, "42", { plan: "pro", quota: null })).limits.quota?.remaining;
// @ts-expect-error: no such field
await client.customers.update(workspace, "42", { paln: "pro" });
for (const { cost, adjustments } of (await client.statements.list(workspace)).items) {
  (cost + adjustments).toFixed();
}
const [statement] = (await client.statements.list(workspace)).items;
const { fromPlan, fromCredits, overage, status, plans, lines, ...released } = statement!;
// A statement as 0.4.0 typed it, such as an application's test data.
const unsplit: typeof statement = released;
lines?.map((line) => line.fromPlan + line.overage);
// @ts-expect-error: older servers and formats have no split
fromCredits.toFixed();

const verdict = await client.verify("token", { workspace });
if (verdict.valid) verdict.customer?.plan ?? verdict.owner;
// @ts-expect-error: a denial has no owner
else verdict.owner;

// @ts-expect-error: the workspace is required
expressGuard(client, { scopes: [] });
// @ts-expect-error: the key is null when failing open
guard(client, { workspace }, (_, verified) => new Response(verified.keyId));

expressGuard(client, { workspace, refundOn: [500, 502], tokenFrom: [{ query: "apikey" }] });
// @ts-expect-error: a list or a function
expressGuard(client, { workspace, refundOn: 500 });
// @ts-expect-error: a scheme needs a header
expressGuard(client, { workspace, tokenFrom: [{ scheme: "Token" }] });
(await client.refundCheck("receipt")).refunded.toFixed();

const worker = guard(client, { workspace }, (_, __, env: { A: string }) => new Response(env.A));
worker(new Request("http://a"), { A: "a" });

const agent = (id: string) => ({ resource: { kind: "agent", id } });
express().get("/agents/:id", expressGuard(client, {
  workspace,
  check: (request: express.Request<{ id: string }>) => agent(request.params.id),
}), (request, response) => {
  response.json({ id: request.params.id, owner: keyOf(request)?.owner });
});
express().get("/", expressGuard(client, { workspace }), (request, response) => {
  response.json(request.query);
});
fastify().addHook("onRequest", fastifyGuard(client, { workspace }));
fastify().get("/", { preHandler: fastifyGuard(client, { workspace }) }, async ({ ip }) => ip);
fastify().get("/", { onRequest: [fastifyGuard(client, { workspace })] }, async ({ ip }) => ip);
fastify().get("/", {
  preHandler: fastifyGuard(client, { workspace, check: ({ ip }: FastifyRequest) => ({ ip }) }),
}, async (request) => keyOf(request));
new Hono().get("/", honoGuard(client, { workspace }), (context) => context.json({}));
new Hono().use(honoGuard(client, { workspace, token: (c: Context) => c.req.query("key") }));
