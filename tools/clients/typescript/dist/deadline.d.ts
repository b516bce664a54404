export declare class Timeout extends Error {
	constructor(milliseconds: number);
}
/**
 * Returns the function that cancels the call of `expire`.
 *
 * After a stall of the process, timers fire before sockets are read. The response may be waiting
 * there, and the server has billed it; or the request is yet to be sent. So a timer that is late
 * allows a little more time, and the event loop always reads once more before an attempt expires.
 */
export declare function afterTimeout(timeout: number, expire: () => void): () => void;
