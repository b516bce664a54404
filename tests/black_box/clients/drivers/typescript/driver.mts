// The driver of client_cases.py on Node, for the framework that its argument names. The drivers are
// compiled with `tsc --strict` against the installed package, so they test the library's types too.
import { once } from "node:events";
import http, { createServer } from "node:http";
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import https from "node:https";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { expressGuard, fastifyGuard, honoGuard, keyOf, nodeFetch } from "keyledger";
import type { Application } from "./application.mjs";
import { application } from "./application.mjs";
import { fetchHandler } from "./fetch_handler.mjs";
import { JSON_TYPE, fetchResponse, obey } from "./stacks.mjs";

async function respond(request: IncomingMessage, response: ServerResponse, result: object) {
  const { status, body, pieces } = await obey(request, result);
  response.statusCode = status;
  response.setHeader("Content-Type", JSON_TYPE);
  if (!pieces) return void response.end(body);
  try {
    for await (const piece of pieces) await new Promise((sent) => response.write(piece, sent));
    response.end();
  } catch {
    response.destroy();
  }
}

const frameworks: Record<string, (app: Application) => Promise<Server>> = {
  async fetch(app) {
    const { createAdaptorServer } = await import("@hono/node-server");
    const fetch = fetchHandler(app);
    return createAdaptorServer({ fetch, overrideGlobalObjects: false }) as Server;
  },
  // A serverless function gets a whole request and returns a whole response. A hang-up doesn't
  // reach it, and it may be frozen as soon as it has returned.
  async function(app) {
    const { createAdaptorServer } = await import("@hono/node-server");
    const handler = fetchHandler(app);
    const fetch = async (request: Request) => {
      const { url, method, headers } = request;
      const body = method === "POST" ? await request.text() : null;
      try {
        const response = await handler(new Request(url, { method, headers, body }));
        return new Response(await response.arrayBuffer(), response);
      } finally {
        await app.waitForRefunds();
      }
    };
    return createAdaptorServer({ fetch, overrideGlobalObjects: false }) as Server;
  },
  async express({ client, options, stacks, earlierHeaders, handle, perform }) {
    const { default: express } = await import("express");
    const app = express();
    app.use((_request, response, next) => {
      for (const [name, value] of earlierHeaders) response.setHeader(name, value);
      next();
    });
    app.use("/leads", expressGuard(client, options));
    app.all("/leads", (request, response) => response.json(handle(keyOf(request))));
    for (const { path, guards } of stacks) {
      app.use(path, ...guards.map((one) => expressGuard(...one)));
      app.all(path, (request, response) => respond(request, response, handle(keyOf(request))));
    }
    app.post("/driver", express.json(), async (request, response) => {
      response.json(await perform(request.body));
    });
    return createServer(app);
  },
  async connect({ client, options, stacks, earlierHeaders, handle, perform }) {
    const { default: connect } = await import("connect");
    const { json } = await import("node:stream/consumers");
    const app = connect();
    app.use((_request, response, next) => {
      for (const [name, value] of earlierHeaders) response.setHeader(name, value);
      next();
    });
    app.use("/leads", expressGuard(client, options));
    for (const { path, guards } of stacks) {
      for (const one of guards) app.use(path, expressGuard(...one));
      app.use(path, (request, response, next) => {
        respond(request, response, handle(keyOf(request))).catch(next);
      });
    }
    app.use(async (request, response) => {
      const isOrder = request.url === "/driver";
      const result = isOrder ? await perform(await json(request)) : handle(keyOf(request));
      response.setHeader("Content-Type", JSON_TYPE).end(JSON.stringify(result));
    });
    return createServer(app);
  },
  async fastify({ client, options, stacks, earlierHeaders, handle, perform }) {
    const { default: fastify } = await import("fastify");
    const app = fastify();
    app.addHook("onRequest", async (_request, reply) => {
      for (const [name, value] of earlierHeaders) reply.header(name, value);
    });
    app.register(async (guarded) => {
      guarded.addHook("onRequest", fastifyGuard(client, options));
      guarded.all("/leads", async (request) => handle(keyOf(request)));
    });
    for (const { path, guards } of stacks) {
      const onRequest = guards.map((one) => fastifyGuard(...one));
      app.all(path, { onRequest }, async (request, reply) => {
        const { status, body, pieces } = await obey(request, handle(keyOf(request)));
        return reply.code(status).type(JSON_TYPE).send(pieces ? Readable.from(pieces) : body);
      });
    }
    app.post("/driver", (request) => perform(request.body));
    await app.ready();
    return app.server;
  },
  async hono({ client, options, stacks, earlierHeaders, handle, perform }) {
    const { createAdaptorServer } = await import("@hono/node-server");
    const { Hono } = await import("hono");
    const app = new Hono();
    app.use(async (context, next) => {
      for (const [name, value] of earlierHeaders) context.header(name, value);
      await next();
    });
    app.use("/leads/*", honoGuard(client, options));
    app.all("/leads", (context) => context.json(handle(keyOf(context))));
    for (const { path, guards } of stacks) {
      for (const one of guards) app.use(path, honoGuard(...one));
      app.all(path, (context) => fetchResponse(context, handle(keyOf(context))));
    }
    app.post("/driver", async (context) => context.json(await perform(await context.req.json())));
    return createAdaptorServer(app) as Server;
  },
};

const framework = process.argv[2];
// Connect and Express share their middleware, so one of them tests the other transport.
const transport = (url: string) =>
  framework === "connect" ? nodeFetch(url.startsWith("https:") ? https : http) : undefined;

async function serve(settings: any) {
  const app = application(settings, {
    fetch: transport(String(settings.url)),
    addApplication: async (given) => (await serve(given)).port,
  });
  const server = await frameworks[framework](app);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { app, server, port: (server.address() as AddressInfo).port };
}

const { app, server, port } = await serve(JSON.parse(process.env.DRIVER!));
process.once("SIGTERM", () =>
  server.close(async () => {
    await app.waitForRefunds();
    process.exit();
  }));
console.log(`listening ${port}`);
