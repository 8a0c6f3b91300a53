// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('address and sequencer end with the session of the primary', async () => {
  expect(await runExample('names', temporaryDirectory())).toEqual([
    'https://10.0.0.7:8443 true',
    'undefined false',
  ]);
});
