export function kindOf(value) {
    return Object.prototype.toString.call(value).slice(8, -1);
}
export function checkCallbacks(callbacks) {
    for (const [name, value] of Object.entries(callbacks)) {
        if (value && typeof value !== "function")
            throw new TypeError(`${name} must be a function`);
        refuseGenerator(name, value);
    }
}
export function refuseGenerator(name, value) {
    if (kindOf(value).includes("Generator"))
        throw new TypeError(`${name} must not be a generator`);
}
export function refuseFunctions(options) {
    for (const [name, value] of Object.entries(options)) {
        if (typeof value === "function" || typeof value === "symbol") {
            throw new TypeError(`${name} must not be a ${typeof value}`);
        }
    }
}
const BUG = /is not (a function|a constructor|an object|iterable)|^Cannot \w+ propert|^Illegal inv/;
export function isBug(error) {
    return error instanceof ReferenceError || (error instanceof TypeError && BUG.test(error.message));
}
