export interface Incoming {
    method: string | undefined;
    /** Takes a name in lower case. */
    header(name: string): string | null | undefined;
    /** The other end of the connection, if the runtime exposes it. */
    peer: string | undefined;
}
export declare function tokenOf({ header }: Incoming): string;
export declare function bounded(token: string): string;
export declare function isPreflight({ method, header }: Incoming): boolean;
export declare function originOf({ header }: Incoming): string | null;
export declare function addressOf({ header, peer }: Incoming, proxies: number): string | null;
