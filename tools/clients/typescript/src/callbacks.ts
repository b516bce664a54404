// Refuses callbacks and results that would otherwise be ignored without an error.

/** The built-in kind of a value, such as `Object`, `Map` or `AsyncGenerator`. */
export function kindOf(value: unknown): string {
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

// JSON leaves out functions, so `scopes: () => [...]` would require no scope.
export function refuseFunctions(options: object): void {
  for (const [name, value] of Object.entries(options)) {
    if (typeof value === "function" || typeof value === "symbol") {
      throw new TypeError(`${name} must not be a ${typeof value}`);
    }
  }
}

// Network failures are TypeErrors too, so only the message tells them from a bug.
const BUG = /is not (a function|a constructor|an object|iterable)|^Cannot \w+ propert|^Illegal inv/;

export function isBug(error: unknown): boolean {
  return error instanceof ReferenceError || (error instanceof TypeError && BUG.test(error.message));
}
