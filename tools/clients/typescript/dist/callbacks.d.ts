export declare function checkCallbacks(callbacks: object): void;
export declare function refuseGenerator(name: string, value: unknown): void;
export declare function refuseFunctions(options: object): void;
/** The options in a result of `check`. `isFree || { cost: 5 }` may give a plain value for none. */
export declare function optionsIn(result: unknown): object;
export declare function isBug(error: unknown): boolean;
