class Existing {
	constructor(target) {
		return target;
	}
}
export class Slots extends Existing {
	#key = null;
	#visit;
	#soleVisit;
	static key(request) {
		return Object(request) === request && #key in request ? request.#key : null;
	}
	static setKey(request, key) {
		(#key in request ? request : new Slots(request)).#key = key;
	}
	static visit(request) {
		return #visit in request ? request.#visit : undefined;
	}
	static setVisit(request, visit) {
		(#visit in request ? request : new Slots(request)).#visit = visit;
	}
	static soleVisit(request) {
		const target = Object(request);
		return #soleVisit in target ? target.#soleVisit : undefined;
	}
	static noteVisit(request, visit) {
		const slots = #soleVisit in request ? request : new Slots(request);
		slots.#soleVisit = slots.#soleVisit === undefined || slots.#soleVisit === visit ? visit : null;
	}
}
