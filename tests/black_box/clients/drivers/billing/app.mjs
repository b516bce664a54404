// The application of test_billing_drill.py, in the framework that its argument names.
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout } from "node:timers/promises";
import { Keyledger, expressGuard, fastifyGuard, honoGuard } from "keyledger";

const { url, token, workspace } = JSON.parse(process.env.DRIVER);
const client = new Keyledger({ url, token });
const leads = { workspace, scopes: ["leads:read"], refundOn: (status) => status >= 500 };
const inner = { workspace, scopes: ["leads:export"], cost: 3 };

async function work({ id, does }, signal) {
  console.log(`handled ${id}`);
  if (!does.startsWith("slow")) await setTimeout(0);
  else await (signal ? once(signal, "abort") : setTimeout(100));
  if (does === "throw") throw new Error("the handler has failed");
  return does.endsWith("500") ? 500 : 200;
}

const frameworks = {
  async express() {
    const { default: express } = await import("express");
    const app = express();
    const handler = async (request, response) => response.sendStatus(await work(request.query));
    app.get("/leads", expressGuard(client, leads), handler);
    app.use("/export", expressGuard(client, leads));
    app.get("/export", expressGuard(client, inner), handler);
    return createServer(app);
  },
  async fastify() {
    const { default: fastify } = await import("fastify");
    const app = fastify();
    const handler = async (request, reply) => reply.code(await work(request.query)).send("done");
    app.get("/leads", { onRequest: fastifyGuard(client, leads) }, handler);
    app.register(async (exports) => {
      exports.addHook("onRequest", fastifyGuard(client, leads));
      exports.get("/export", { preHandler: fastifyGuard(client, inner) }, handler);
    });
    await app.ready();
    return app.server;
  },
  async hono() {
    const { createAdaptorServer } = await import("@hono/node-server");
    const { Hono } = await import("hono");
    const app = new Hono();
    const handler = async (context) =>
      context.text("done", await work(context.req.query(), context.req.raw.signal));
    app.get("/leads", honoGuard(client, leads), handler);
    app.use("/export/*", honoGuard(client, leads));
    app.get("/export", honoGuard(client, inner), handler);
    return createAdaptorServer(app);
  },
};

const server = await frameworks[process.argv[2]]();
server.listen(0, "127.0.0.1", () => console.log(`listening ${server.address().port}`));
