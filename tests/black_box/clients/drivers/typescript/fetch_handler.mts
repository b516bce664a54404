// The driver's routes behind `guard`, for any runtime that serves a Fetch-style handler.
import { guard } from "keyledger";
import type { Application } from "./application.mjs";
import { fetchResponse } from "./stacks.mjs";

type Handler = (request: Request, ...rest: unknown[]) => Promise<Response>;

export function fetchHandler({ client, options, stacks, handle, perform }: Application): Handler {
  const leads: Handler = guard(client, options, (_, key) => Response.json(handle(key)));
  const text = async () => new Response("hello");
  const routes = new Map<string, Handler>([
    ["/driver", async (request) => Response.json(await perform(await request.json()))],
    ["/text", guard(client, options, text)],
    ["/unguarded-text", text],
  ]);
  for (const { path, guards } of stacks) {
    let handler: Handler = guard(...guards.at(-1)!, (request, key) =>
      fetchResponse(request, handle(key)));
    for (const outer of guards.slice(0, -1).reverse()) {
      const inner = handler;
      handler = guard(...outer, (request, _key, ...rest: unknown[]) => inner(request, ...rest));
    }
    routes.set(path, handler);
  }
  return (request, ...rest) =>
    (routes.get(new URL(request.url).pathname) ?? leads)(request, ...rest);
}
