// The driver's part of client_stack_cases.py and client_life_cases.py: the guards of each stack,
// and their handler. A `subject` is what a handler gets: its request, or Hono's context.
import type { GuardOptions } from "keyledger";
import { refundRequest } from "keyledger";

/** The response has the `pieces` if there are any, and otherwise the `body`. */
type Outcome = { status: number; body: string; pieces?: AsyncGenerator<Uint8Array> };

export const JSON_TYPE = "application/json";
const POLL_MS = 5;
const released = new Set<string>();
const encoder = new TextEncoder();

export function release(id: string): void {
  released.add(id);
}

export function optionsOf(spec: any, onError: () => unknown): GuardOptions<unknown> {
  const { check, tokenFrom, tokenHeader, onUnavailable } = spec;
  const token = tokenHeader && ((subject: unknown) => headerOf(subject, tokenHeader));
  return { ...check, token, tokenFrom, onUnavailable, refundOn: ruleOf(spec.refundOn), onError };
}

function ruleOf(rule: any): GuardOptions<unknown>["refundOn"] {
  if (rule === "throw") return () => fail("the rule fails");
  return rule?.from ? (status) => status >= rule.from : rule;
}

function fail(message: string): never {
  throw new Error(message);
}

function requestOf(subject: any) {
  return subject.req?.raw ?? subject;
}

function headerOf(subject: unknown, name: string): string | undefined {
  const { headers } = requestOf(subject);
  return (headers.get ? headers.get(name) : headers[name.toLowerCase()]) ?? undefined;
}

const pause = (milliseconds: number) => new Promise((wake) => setTimeout(wake, milliseconds));

// It polls, because a worker fails a request that has neither I/O nor a timer to wait for.
async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await pause(POLL_MS);
}

export async function obey(subject: object, result: object): Promise<Outcome> {
  const order = (name: string) => headerOf(subject, `X-Test-${name}`);
  const refund = () => order("Refund") && [refundRequest(subject), refundRequest(subject)];
  const body = JSON.stringify(result);
  if (order("Hold")) await until(() => released.has(order("Hold")!));
  if (order("Cancel")) {
    const { signal } = requestOf(subject);
    // A worker's timers end with the hang-up, so only the event lets it go on.
    const aborted = new Promise((wake) => signal.addEventListener("abort", wake));
    await Promise.race([aborted, until(() => signal.aborted)]);
    return { status: 502, body };
  }
  if (order("Break")) {
    return { status: 200, body, pieces: inPieces("a", () => (refund(), fail("the stream fails"))) };
  }
  refund();
  if (order("Throw")) fail("the handler fails");
  if (order("Stream")) return { status: 200, body, pieces: inPieces(body[0], () => body.slice(1)) };
  return { status: Number(order("Status") ?? 200), body };
}

async function* inPieces(first: string, second: () => string): AsyncGenerator<Uint8Array> {
  yield encoder.encode(first);
  await pause(0);
  yield encoder.encode(second());
}

export async function fetchResponse(subject: object, result: object): Promise<Response> {
  const { status, body, pieces } = await obey(subject, result);
  const init = { status, headers: { "Content-Type": JSON_TYPE } };
  if (!pieces) return new Response(body, init);
  async function pull(stream: ReadableStreamDefaultController) {
    const { done, value } = await pieces!.next();
    if (done) stream.close();
    else stream.enqueue(value);
  }
  // Without a buffer, the second piece is made only when the server has taken the first.
  return new Response(new ReadableStream({ pull }, { highWaterMark: 0 }), init);
}
