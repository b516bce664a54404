import type { VerifyAllowed } from "./schema.js";
import type { Visit } from "./visit.js";
declare class Existing {
	constructor(target: object);
}
export declare class Slots extends Existing {
	#private;
	static key(request: object): VerifyAllowed | null;
	static setKey(request: object, key: VerifyAllowed | null): void;
	static visit(request: object): Visit | undefined;
	static setVisit(request: object, visit: Visit | undefined): void;
	static soleVisit(request: unknown): Visit | null | undefined;
	static noteVisit(request: object, visit: Visit): void;
}
export {};
