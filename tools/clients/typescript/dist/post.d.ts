export type Fetch = (url: string, init: RequestInit) => Promise<Response>;
export interface Post {
	url: string;
	headers: Record<string, string>;
	body: string;
}
export type ResponseHeaders = Pick<Headers, "get">;
export interface Receiver {
	/** Gets the function that closes the connection. */
	onStart(abort: () => void): void;
	onHead(status: number, headers: ResponseHeaders): void;
	onData(chunk: Uint8Array): void;
	onEnd(): void;
	onError(cause: unknown): void;
}
export declare function post(send: Fetch, request: Post, avoidsHttp2: boolean, receiver: Receiver): void;
/** Stands in for Node's fetch in a single check. Its response has only what the transport reads. */
export declare function directFetch(send: Fetch, url: string, init: RequestInit): Promise<Response>;
