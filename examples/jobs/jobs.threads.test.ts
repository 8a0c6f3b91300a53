// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('the primes below two million are counted, though a node dies', async () => {
  expect(await runExample('jobs', temporaryDirectory())).toEqual(['25', '148933', '9592']);
});
