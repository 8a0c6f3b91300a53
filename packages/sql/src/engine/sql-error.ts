/** The error of a statement, which is the same on every replica. */

/** A statement has failed. Callers get `ERR_COMMAND_FAILED`, with this code in `details.code`. */
export class SqlError extends Error {
  override readonly name = 'SqlError';
  /** SQLite's name for the error, such as `SQLITE_CONSTRAINT_UNIQUE`, or `SQLITE_LIMIT` for a limit of the cluster. */
  readonly code: string;
  readonly details: { readonly limit: string } | undefined;

  constructor(code: string, message: string, details?: { readonly limit: string }) {
    super(message);
    this.code = code;
    this.details = details;
    // Until V8 has formatted the stack, it holds the objects of its frames, and with them the memory of an engine.
    void this.stack;
  }
}

const names: Readonly<Record<number, string>> = {
  11: 'CORRUPT',
  13: 'FULL',
  18: 'TOOBIG',
  19: 'CONSTRAINT',
  20: 'MISMATCH',
  23: 'AUTH',
  275: 'CONSTRAINT_CHECK',
  787: 'CONSTRAINT_FOREIGNKEY',
  1299: 'CONSTRAINT_NOTNULL',
  1555: 'CONSTRAINT_PRIMARYKEY',
  1811: 'CONSTRAINT_TRIGGER',
  2067: 'CONSTRAINT_UNIQUE',
  3091: 'CONSTRAINT_DATATYPE',
};

export function codeNameOf(extendedCode: number): string {
  return `SQLITE_${names[extendedCode] ?? names[extendedCode & 0xff] ?? 'ERROR'}`;
}
