/** The built-in kind of a value, such as `Object`, `Map` or `AsyncGenerator`. */
export declare function kindOf(value: unknown): string;
export declare function checkCallbacks(callbacks: object): void;
export declare function refuseGenerator(name: string, value: unknown): void;
export declare function refuseFunctions(options: object): void;
export declare function isBug(error: unknown): boolean;
