// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('the words of all files are counted', async () => {
  expect(await runExample('word-count', temporaryDirectory())).toEqual(['to 4000', 'be 3000', 'or 1000']);
});
