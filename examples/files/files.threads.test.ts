// @module-tag slow
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('files outlive a node, and the check says what they lack', async () => {
  expect(await runExample('files', temporaryDirectory())).toEqual([
    "[ 'code', 'notes' ]",
    'buy milk and bread',
    '/code/main.js lacks 1 of 3 copies',
    '/notes/today.txt lacks 1 of 3 copies',
  ]);
});
