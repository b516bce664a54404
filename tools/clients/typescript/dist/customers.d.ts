import type { StatementList, StatementQuery } from "./schema.js";
export declare function customerPath(owner: string): string;
export declare function withFirstCursor(query?: StatementQuery): StatementQuery | undefined;
export declare function readStatements(response: Response): Promise<StatementList>;
