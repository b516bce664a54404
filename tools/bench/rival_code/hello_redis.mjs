// apps/hello.mjs, guarded by redis_guard.lua through ioredis, which NODE_PATH must lead to.
// Arguments: PORT REDIS_PORT SCRIPT_SHA, and then those of the script. It may be redis_quota.lua.
import { hash } from "node:crypto";
import http from "node:http";
import { createRequire } from "node:module";

const { Redis } = createRequire(import.meta.url)("ioredis");

const [port, redisPort, script, ...question] = process.argv.slice(2);
const redis = new Redis({ host: "127.0.0.1", port: Number(redisPort), enableAutoPipelining: true });

function guard(request, response, next) {
  const digest = hash("sha256", request.headers["x-api-key"] ?? "");
  redis.evalsha(script, 1, `key:${digest}`, ...question).then((verdict) => {
    const [code, id, owner, scopes, plan, limit, remaining, reset, quota, left, seconds] = verdict;
    if (code !== "valid") {
      response.statusCode = 401;
      response.end();
      return;
    }
    request.key = { id, owner, scopes, plan };
    response.setHeader("X-RateLimit-Limit", limit);
    response.setHeader("X-RateLimit-Remaining", remaining);
    response.setHeader("X-RateLimit-Reset", reset);
    const policy = quota ? `, "account_quota";q=${quota}` : "";
    const state = quota ? `, "account_quota";r=${left};t=${seconds}` : "";
    response.setHeader("RateLimit-Policy", `"account";q=${limit};w=1${policy}`);
    response.setHeader("RateLimit", `"account";r=${remaining};t=1${state}`);
    next();
  }, next);
}

http.createServer((request, response) => {
  guard(request, response, (error) => {
    response.statusCode = error ? 500 : 200;
    response.end("hello");
  });
}).listen(Number(port), "127.0.0.1");
