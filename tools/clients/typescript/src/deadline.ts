// The timeout of one attempt.
import { atEndOfTurn, canBatch } from "./runtime.js";

// A longer delay overflows, and the timer would fire at once.
const DELAY_MAX = 2 ** 31 - 1;
const USUAL_LATENESS_MS = 5;
const firstSetTimeout = globalThis.setTimeout;

export class Timeout extends Error {
  constructor(milliseconds: number) {
    super(`timed out after ${milliseconds} ms`);
  }
}

/**
 * Returns the function that cancels the call of `expire`.
 *
 * After a stall of the process, timers fire before sockets are read. The response may be waiting
 * there, and the server has billed it; or the request is yet to be sent. So a timer that is late
 * allows a little more time, and the event loop always reads once more before an attempt expires.
 */
export function afterTimeout(timeout: number, expire: () => void): () => void {
  const delay = Math.min(timeout, DELAY_MAX);
  const due = performance.now() + delay;
  let isCancelled = false;
  // A test with fake timers may not let the real event loop turn.
  const isReal = canBatch && setTimeout === firstSetTimeout;
  const readAndExpire = () => isReal ? atEndOfTurn(() => isCancelled || expire()) : expire();
  let timer = setTimeout(() => {
    const lateness = performance.now() - due;
    if (lateness < USUAL_LATENESS_MS) readAndExpire();
    else timer = setTimeout(readAndExpire, Math.min(5 * lateness, delay / 2));
  }, delay);
  return () => {
    isCancelled = true;
    clearTimeout(timer);
  };
}
