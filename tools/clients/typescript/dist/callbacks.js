function kindOf(value) {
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
const FIELDS = {
	workspace: true, environment: true, scopes: true, resource: true, ip: true, origin: true,
	answer: true, cost: true, durable: true, meters: true,
};
export function refuseFunctions(options) {
	for (const name in options) {
		const type = typeof options[name];
		if ((type === "function" || type === "symbol") && Object.hasOwn(FIELDS, name)) {
			throw new TypeError(`${name} must not be a ${type}`);
		}
	}
	const { meters } = options;
	if (meters && (kindOf(meters) !== "Object" || !Object.values(meters).every(Number.isFinite))) {
		throw new TypeError("meters must be an object of numbers");
	}
}
export function optionsIn(result) {
	if (Object(result) === result && !["Object", "Module", "Array"].includes(kindOf(result))) {
		throw new TypeError("check must return an object of options");
	}
	const entries = Object.entries(result ?? {}).filter(([, value]) => value !== undefined);
	return Object.fromEntries(entries);
}
const BUG = /is not (a function|a constructor|an object|iterable)|^Cannot \w+ propert|^Illegal inv/;
export function isBug(error) {
	return error instanceof ReferenceError || (error instanceof TypeError && BUG.test(error.message));
}
