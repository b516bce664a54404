// The driver on Deno's own server.
import { application } from "./application.mjs";
import { fetchHandler } from "./fetch_handler.mjs";

declare const Deno: any;

const app = application(JSON.parse(Deno.env.get("DRIVER")));
const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, fetchHandler(app));
Deno.addSignalListener("SIGTERM", async () => {
  await server.shutdown();
  await app.waitForRefunds();
  Deno.exit();
});
console.log(`listening ${server.addr.port}`);
