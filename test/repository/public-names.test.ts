/** The manual is the contract: an entry point exports exactly the values that the API reference lists. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { root } from '../../build/workspace.js';

const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const page = readFileSync(join(root, 'docs/reference/api.md'), 'utf8').split('\n');

test.each(Object.keys(exports).filter((path) => path !== './package.json'))('%s', async (path) => {
  const row = page.find((line) => line.startsWith(`| \`quorate${path.slice(1)}\` |`)) ?? '';
  const listed = row.split('|')[2]?.match(/\w+/g) ?? [];
  const entry = await import(pathToFileURL(join(root, exports[path]['quorate-source'])).href);
  expect(Object.keys(entry).sort()).toEqual(listed.sort());
});
