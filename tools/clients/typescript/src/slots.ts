// Keeps the verified key and the visit in private fields of the framework's request. That hides
// them as a WeakMap would, and costs much less for short-lived objects.
import type { VerifyAllowed } from "./schema.js";
import type { Visit } from "./visit.js";

// A subclass adds its fields to the object that this constructor returns.
class Existing {
  constructor(target: object) {
    return target;
  }
}

export class Slots extends Existing {
  #key: VerifyAllowed | null = null;
  #visit: Visit | undefined;
  // Unlike the visit of a Request, this stays after the handler has returned its stream. It is
  // null once the object has paid for several requests, since a refund might hit the wrong one.
  #soleVisit: Visit | null | undefined;

  static key(request: object): VerifyAllowed | null {
    return Object(request) === request && #key in request ? request.#key : null;
  }

  static setKey(request: object, key: VerifyAllowed | null): void {
    (#key in request ? request : new Slots(request)).#key = key;
  }

  static visit(request: object): Visit | undefined {
    return #visit in request ? request.#visit : undefined;
  }

  static setVisit(request: object, visit: Visit | undefined): void {
    (#visit in request ? request : new Slots(request)).#visit = visit;
  }

  static soleVisit(request: unknown): Visit | null | undefined {
    const target = Object(request) as object;
    return #soleVisit in target ? target.#soleVisit : undefined;
  }

  static noteVisit(request: object, visit: Visit): void {
    const slots = #soleVisit in request ? request : new Slots(request);
    slots.#soleVisit = slots.#soleVisit === undefined || slots.#soleVisit === visit ? visit : null;
  }
}
