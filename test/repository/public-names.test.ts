/** No value becomes public, or stops being so, by accident: an entry point exports exactly those in `public-names.txt`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { root } from '../../build/workspace.js';

const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const lines = readFileSync(join(import.meta.dirname, 'public-names.txt'), 'utf8').split('\n');

test.each(Object.keys(exports).filter((path) => path !== './package.json'))('%s', async (path) => {
  const start = `quorate${path.slice(1)} `;
  const listed = lines.filter((line) => line.startsWith(start)).map((line) => line.slice(start.length));
  const entry = await import(pathToFileURL(join(root, exports[path]['quorate-source'])).href);
  expect(Object.keys(entry).sort()).toEqual(listed.sort());
});
