export interface Dispatcher {
	dispatch(request: object, handler: object): unknown;
}
/** What Node and Deno add to the options of fetch. */
export interface Detour {
	dispatcher?: Dispatcher;
	client?: unknown;
}
export declare const isWorker: boolean;
export declare const isBun: boolean;
export declare const canBatch: boolean;
/** Only if `canBatch`. */
export declare function atEndOfTurn(callback: () => void): void;
/** Only if `canBatch`. */
export declare function bytesIn(text: string): number;
/** A timer that doesn't keep the process alive. */
export declare function inBackground(callback: () => void, milliseconds: number): void;
/**
 * The dispatcher to which `send` would pass a request, if it is Node's own fetch. It holds the
 * program's proxy, trusted certificates and mocks, and the idle connections.
 */
export declare function dispatcherOf(send: unknown): Dispatcher | undefined;
/** Whether `send` is the runtime's own fetch, and calls none of the program's code. */
export declare function isStockFetch(send: unknown): boolean;
/** Whether `send` is Node's own fetch, and nothing would notice a request that bypasses it. */
export declare function isUnwatchedNodeFetch(send: unknown): boolean;
/** Only if `isUnwatchedNodeFetch`. */
export declare function decompressed(bytes: Uint8Array, encoding: string | null): Uint8Array;
/**
 * The options that keep the runtime's own fetch to HTTP/1.1, where an attempt that is given up
 * closes its connection. Over HTTP/2 it ends only its stream, and a dead connection stays in use.
 */
export declare function withoutHttp2(send: unknown): Detour | undefined;
export declare function uniqueId(): string;
/** A server may imitate a page's globals, as with jsdom. */
export declare function isBrowser(): boolean;
