/** What the command line needs beside the public interface. */
export { exportFile } from './files/export-file.ts';
export { hasUnfinishedImport, importFile } from './files/import-file.ts';
