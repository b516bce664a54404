// The driver on Bun's own server.
import { application } from "./application.mjs";
import { fetchHandler } from "./fetch_handler.mjs";

declare const Bun: any;

const app = application(JSON.parse(process.env.DRIVER!));
// By default, Bun hangs up on a request after ten silent seconds. Cases hold some for longer.
const options = { hostname: "127.0.0.1", port: 0, idleTimeout: 0, development: false };
const server = Bun.serve({ ...options, fetch: fetchHandler(app) });
process.once("SIGTERM", async () => {
  await server.stop();
  await app.waitForRefunds();
  process.exit();
});
console.log(`listening ${server.port}`);
