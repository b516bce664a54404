export { Keyledger } from "./client.js";
export { KeyledgerError, UnavailableError } from "./errors.js";
export { expressGuard, fastifyGuard, guard, honoGuard, keyOf, refundRequest, } from "./middleware.js";
export * from "./schema.js";
export { nodeFetch } from "./node.js";
