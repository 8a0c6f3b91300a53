/**
 * Version 2 of the ledger, which also serves callers of version 1. It is a file of its own, because Vitest drops the query
 * from `import.meta.url` of a module that the test's thread imports.
 */
import { upgradedLedger } from './ledger-upgraded.mjs';

export default upgradedLedger({ servesPrevious: true });
