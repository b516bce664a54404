import { decider, setHeaders } from "./decide.js";
import { isBun } from "./runtime.js";
import { Slots } from "./slots.js";
import { Visit } from "./visit.js";
import { outlast, watchResponse } from "./watch.js";
export function keyOf(request) {
	return Slots.key(request);
}
export function refundRequest(request) {
	const { raw, req } = Object(request);
	const own = Slots.soleVisit(request);
	const visit = own === undefined ? Slots.soleVisit(raw ?? req?.raw) : own;
	if (!visit?.wantsReceipts)
		return false;
	visit.refundNow();
	return true;
}
export function guard(client, options, handler) {
	const decide = decider(client, options);
	return async (request, ...rest) => {
		const visit = fetchVisit(request, rest[0], decide);
		const isOutermost = !visit.isWatched;
		visit.isWatched = true;
		let isLent = false;
		let status = 500;
		try {
			const decision = await decide(request, fromFetch(request, rest[0]), visit);
			isLent = decision.allowed && lend(request, visit);
			if (visit.refunds)
				visit.outlast = (refunds) => outlast(refunds, () => rest);
			const response = decision.allowed
				? withLimits(await handler(request, decision.key, ...rest), decision.headers, visit)
				: new Response(decision.body, decision);
			status = response?.status;
			return response;
		}
		finally {
			if (isLent)
				takeBack(request, visit);
			noteHangUp(visit, request, status);
			if (isOutermost)
				visit.end(status);
			if (visit.refunds)
				visit.outlast?.(visit.refunds);
		}
	};
}
function noteHangUp(visit, request, status) {
	const signal = visit.refunds && status >= 400 ? request.signal : undefined;
	visit.isAbandoned = Boolean(signal?.aborted) && signal.reason?.name !== "TimeoutError";
}
function withLimits(response, headers, visit) {
	const names = Object.keys(headers);
	if (names.length === 0 || !(response?.status >= 200))
		return response;
	const hasBody = response.status !== 204 && Math.floor(response.status / 100) !== 3;
	const isUntyped = isBun && hasBody && !response.headers.has("content-type");
	const own = isUntyped ? response : new Response(response.body, response);
	for (const name of names)
		own.headers.set(name, visit.headers[name]);
	return own;
}
export function expressGuard(client, options) {
	const decide = decider(client, options);
	return (request, response, next) => {
		const visit = nodeVisit(request, response);
		if (options.refundOn)
			watchResponse(response, visit);
		const outgoing = response;
		const hadEnded = outgoing.writableEnded;
		decide(request, fromNode(request), visit)
			.then((decision) => {
			const isAnswered = outgoing.writableEnded && !hadEnded;
			if (isAnswered && (!decision.allowed || response.statusCode >= 400))
				return;
			const own = (name) => response.getHeader?.(name);
			const set = (name, value) => response.setHeader(name, value);
			if (!isAnswered)
				setHeaders(decision, own, set);
			if (decision.allowed) {
				Slots.setKey(request, decision.key);
				return next();
			}
			response.statusCode = decision.status;
			response.end(decision.body ?? "");
		})
			.catch(next);
	};
}
export function fastifyGuard(client, options) {
	const decide = decider(client, options);
	return (request, reply, done) => {
		const visit = nodeVisit(request.raw ?? request, reply.raw ?? reply);
		if (options.refundOn && reply.raw)
			watchResponse(reply.raw, visit);
		decide(request, fromNode(request), visit)
			.then((decision) => {
			const headers = {};
			const own = (name) => reply.getHeader?.(name);
			setHeaders(decision, own, (name, value) => (headers[name] = value));
			reply.headers(headers);
			if (decision.allowed) {
				Slots.setKey(request, decision.key);
				return done();
			}
			reply.code(decision.status);
			reply.send(decision.body === null ? undefined : new TextEncoder().encode(decision.body));
		})
			.catch(done);
	};
}
export function honoGuard(client, options) {
	const decide = decider(client, options);
	return async (context, next) => {
		const { raw } = context.req;
		const earlier = Slots.visit(context);
		const visit = earlier && !earlier.hasEnded ? earlier : fetchVisit(raw, context.env, decide);
		Slots.setVisit(context, visit);
		const isOutermost = !visit.isWatched;
		visit.isWatched = true;
		let isLent = false;
		let status = 500;
		try {
			const decision = await decide(context, fromFetch(raw, context.env), visit);
			if (visit.refunds) {
				visit.outlast = (refunds) => outlast(refunds, () => [context.executionCtx]);
			}
			if (!decision.allowed) {
				status = decision.status;
				return honoDenial(context, decision);
			}
			Slots.setKey(context, decision.key);
			isLent = lend(raw, visit);
			Slots.noteVisit(raw, visit);
			await next();
			for (const name of Object.keys(decision.headers))
				context.header(name, visit.headers[name]);
			status = context.finalized === false ? undefined : context.res?.status;
		}
		finally {
			if (isLent)
				takeBack(raw, visit);
			noteHangUp(visit, raw, status);
			if (isOutermost && status !== undefined)
				visit.end(status);
			else if (isOutermost)
				visit.isWatched = false;
			if (visit.refunds)
				visit.outlast?.(visit.refunds);
		}
	};
}
function honoDenial(context, decision) {
	const { status, body } = decision;
	const headers = [];
	const own = (name) => context.res?.headers.get(name);
	setHeaders(decision, own, (name, value) => headers.push([name, value]));
	for (const [name, value] of headers)
		context.header(name, value);
	return context.newResponse(body, new Response(null, { status, headers }));
}
function nodeVisit(request, response) {
	const earlier = Slots.visit(request);
	if (earlier?.owner === response)
		return earlier;
	const visit = new Visit(response, earlier);
	Slots.setVisit(request, visit);
	return visit;
}
function fetchVisit(request, second, guard) {
	const earlier = earlierVisit(request, second);
	return earlier?.admits(guard) ? earlier : new Visit(guard, earlier);
}
function earlierVisit(request, second) {
	const own = Slots.visit(request);
	const incoming = second?.incoming;
	if (own || !incoming || typeof incoming !== "object")
		return own;
	const outer = Slots.visit(incoming);
	const holdsIt = (symbol) => Reflect.get(request, symbol) === incoming;
	return outer && Object.getOwnPropertySymbols(request).some(holdsIt) ? outer : undefined;
}
function lend(request, visit) {
	if (Slots.visit(request) === visit)
		return false;
	Slots.setVisit(request, visit);
	return true;
}
function takeBack(request, visit) {
	if (Slots.visit(request) === visit)
		Slots.setVisit(request, undefined);
}
function fromNode(request) {
	const { method, headers, socket } = request;
	const header = (name) => {
		const value = headers[name]?.toString();
		return value && name === "authorization" ? withRepeats(value, request) : value;
	};
	return { method, header, peer: socket?.remoteAddress, request };
}
function withRepeats(authorization, request) {
	const lines = request.rawHeaders ?? request.raw?.rawHeaders ?? [];
	let joined = "";
	for (let at = 0; at < lines.length; at += 2) {
		if (!/^authorization$/i.test(lines[at]))
			continue;
		if (!joined && lines[at + 1] !== authorization)
			break;
		joined = joined ? `${joined}, ${lines[at + 1]}` : authorization;
	}
	return joined || authorization;
}
function fromFetch(request, second) {
	const connection = (second ?? {});
	const peer = connection.remoteAddr?.hostname ??
		connection.requestIP?.(request)?.address ??
		connection.incoming?.socket?.remoteAddress;
	return { method: request.method, header: (name) => request.headers.get(name), peer, request };
}
