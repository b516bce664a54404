import type { Fetch } from "./post.js";
export declare const REFUSED_MS = 5000;
export declare const SILENT_MS = 30000;
export declare const UNAVAILABLE: number[];
/** One request to /readyz, which concurrent checks share. */
interface Probe {
	/** `unknown` if a proxy or the program's `fetch` doesn't pass that route on. */
	state: "pending" | "current" | "unknown" | "failed";
	done?: Promise<void>;
	awaitedUntil: number;
	sharedUntil: number;
}
export interface Probed {
	url: string;
	avoidedUntil: number;
	probe?: Probe;
	/** When its latest probe failed, if that took long, and it hasn't answered since. */
	silentAt?: number;
	/** Whether a request to it has ever timed out over TLS. */
	avoidsHttp2?: boolean;
}
export declare function noteTimeout(node: Probed): void;
export declare function avoid(node: Probed, milliseconds: number): void;
/** Yields the nodes that may be current, as they respond, and whether they have said so. */
export declare function candidates<Node extends Probed>(nodes: Node[], send: Fetch, timeout: number, signal: AbortSignal | undefined): AsyncGenerator<[Node, boolean]>;
/** For a node that hangs, but can't be probed. */
export declare function skip(node: Probed): void;
export declare function pause(milliseconds: number, signal?: AbortSignal, until?: Promise<void>): Promise<void>;
export {};
