// Refuses callbacks and results that would otherwise be ignored without an error.
import type { VerifyRequest } from "./schema.js";

/** The built-in kind of a value, such as `Object`, `Map` or `AsyncGenerator`. */
function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice(8, -1);
}

export function checkCallbacks(callbacks: object): void {
  for (const [name, value] of Object.entries(callbacks)) {
    if (value && typeof value !== "function") throw new TypeError(`${name} must be a function`);
    refuseGenerator(name, value);
  }
}

// Calling a generator function runs none of its code.
export function refuseGenerator(name: string, value: unknown): void {
  if (kindOf(value).includes("Generator")) throw new TypeError(`${name} must not be a generator`);
}

// The type makes the compiler notice a field that the API gains.
const FIELDS: Record<Exclude<keyof VerifyRequest, "token">, true> = {
  workspace: true, environment: true, scopes: true, resource: true, ip: true, origin: true,
  answer: true, cost: true, durable: true, meters: true,
};

// JSON leaves out functions, so `scopes: () => [...]` would require no scope. Under other names
// they may be the application's own, as in a configuration object that it spreads.
export function refuseFunctions(options: object): void {
  for (const name in options) {
    const type = typeof options[name as keyof object];
    if ((type === "function" || type === "symbol") && Object.hasOwn(FIELDS, name)) {
      throw new TypeError(`${name} must not be a ${type}`);
    }
  }
  // A Map would count nothing, and so would an amount that JSON leaves out.
  const { meters } = options as VerifyRequest;
  if (meters && (kindOf(meters) !== "Object" || !Object.values(meters).every(Number.isFinite))) {
    throw new TypeError("meters must be an object of numbers");
  }
}

/** The options in a result of `check`. `isFree || { cost: 5 }` may give a plain value for none. */
export function optionsIn(result: unknown): object {
  // A Map, a Response or a generator would look empty.
  if (Object(result) === result && !["Object", "Module", "Array"].includes(kindOf(result))) {
    throw new TypeError("check must return an object of options");
  }
  // An undefined value must not remove a fixed requirement.
  const entries = Object.entries(result ?? {}).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries);
}

// Network failures are TypeErrors too, so only the message tells them from a bug.
const BUG = /is not (a function|a constructor|an object|iterable)|^Cannot \w+ propert|^Illegal inv/;

export function isBug(error: unknown): boolean {
  return error instanceof ReferenceError || (error instanceof TypeError && BUG.test(error.message));
}
