// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('a restored cluster has the keys and files of the backup, and higher tokens', async () => {
  expect(await runExample('backup', temporaryDirectory())).toEqual([
    'backed up 3 groups, 0 nodes missing',
    'ship on Friday',
    'buy milk',
    'the next token is higher: true',
  ]);
});
