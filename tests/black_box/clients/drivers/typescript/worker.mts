// The driver as a module worker. It doesn't wait for refunds: the guards pass them to `waitUntil`.
import { application } from "./application.mjs";
import { fetchHandler } from "./fetch_handler.mjs";

let handler: ReturnType<typeof fetchHandler> | undefined;

export default {
  fetch(request: Request, env: { DRIVER: string }, context: unknown): Promise<Response> {
    handler ??= fetchHandler(application(JSON.parse(env.DRIVER)));
    return handler(request, env, context);
  },
};
