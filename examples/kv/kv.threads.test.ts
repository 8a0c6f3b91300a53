// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('a key goes with its lease, and money moves whole', async () => {
  expect(await runExample('kv', temporaryDirectory())).toEqual([
    'put workers/7 { port: 8080 }',
    'delete workers/7 undefined',
    'account/ann 15',
    'account/bob 10',
  ]);
});
