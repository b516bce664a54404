class Existing {
	constructor(target) {
		return target;
	}
}
export class Slots extends Existing {
	#key = null;
	#visit;
	#latestVisit;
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
	static latestVisit(request) {
		const target = Object(request);
		return #latestVisit in target ? target.#latestVisit : undefined;
	}
	static setLatestVisit(request, visit) {
		(#latestVisit in request ? request : new Slots(request)).#latestVisit = visit;
	}
}
