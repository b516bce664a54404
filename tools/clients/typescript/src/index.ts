export { Keyledger } from "./client.js";
export { KeyledgerError, UnavailableError } from "./errors.js";
export {
  expressGuard, fastifyGuard, guard, honoGuard, keyOf, refundRequest,
} from "./middleware.js";

export type { Issued, RefundedCheck, Verdict, VerifyOptions } from "./client.js";
export type { GuardOptions } from "./decide.js";
export type { TokenPlace } from "./token-places.js";
export type {
  CallOptions, CheckOptions, ClientOptions, Paid, Query, RequestOptions,
} from "./transport.js";
export type { UsageExport } from "./usage.js";
// `export type *` would need TypeScript 5.
export * from "./schema.js";
export { nodeFetch } from "./node.js";
