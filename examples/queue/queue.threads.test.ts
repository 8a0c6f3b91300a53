// @module-tag slow
/** The example does what it tells. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('it prints what its comments say', async () => {
  const source = readFileSync(new URL('./main.ts', import.meta.url), 'utf8');
  expect(await runExample('queue', temporaryDirectory())).toEqual(source.match(/(?<=; \/\/ ).*/g));
});

test('a typed URL runs its task', async () => {
  expect(await runExample('queue/typed')).toEqual(['SENT TO ADA@EXAMPLE.COM']);
});
