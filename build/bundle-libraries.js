/** The task `build:bundles`. It writes everything in `dist/` of the libraries, except for their declarations. */
import { writeBundles } from './bundles.js';
import { writeFormerPaths } from './former-paths.js';
import { writeScripts } from './scripts.js';
import { writeSqliteBinary } from './sqlite-binary.js';

await writeBundles();
writeScripts();
await writeSqliteBinary();
writeFormerPaths();
