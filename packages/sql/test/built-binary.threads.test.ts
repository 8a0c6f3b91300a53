import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { metered } from '../dist/engine/metering.js';

test('the build has SQLite metered once, and no other binary', () => {
  const engine = new URL('../dist/engine/', import.meta.url);
  const original = createRequire(import.meta.url).resolve('@sqlite.org/sqlite-wasm/sqlite3.wasm');
  expect(readdirSync(engine).filter((file) => file.endsWith('.wasm'))).toEqual(['sqlite3-metered.wasm']);
  const built = readFileSync(new URL('sqlite3-metered.wasm', engine));
  expect(built.equals(metered(readFileSync(original)))).toBe(true);
});
