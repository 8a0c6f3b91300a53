/** What the command line and simulations need beside the public interface. */

export { drizzleCallbacks } from './adapters/drizzle.ts';
export { databaseService } from './database-group.ts';
export { mayBeQuery } from './engine/allowed.ts';
export { valueBytesMax } from './engine/limits.ts';
export { exportFile } from './files/export-file.ts';
export { hasUnfinishedImport, importFile } from './files/import-file.ts';
export { ScratchDatabase } from './files/scratch-database.ts';
export { notImportable } from './files/source-file.ts';
export { isNamed } from './named-values.ts';
export { ScriptReader, type ScriptStatement, statementsIn } from './scripts/script-reader.ts';
export { executeInPieces } from './side/execute-in-pieces.ts';
