/** The last step in the task of a package: makes the imports relative in what the compiler has emitted. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { libraries } from './libraries.js';
import { withRelativeImports } from './relative-imports.js';

// The JavaScript of a library belongs to the task that bundles, which may be writing it now.
const emitted = libraries.includes(basename(process.cwd())) ? /\.d\.ts$/ : /\.(js|d\.ts)$/;

for (const name of readdirSync('dist', { recursive: true, encoding: 'utf8' })) {
  if (!emitted.test(name)) continue;
  const file = resolve('dist', name);
  const before = readFileSync(file, 'utf8');
  const after = withRelativeImports(file, before);
  if (after !== before) writeFileSync(file, after);
}
