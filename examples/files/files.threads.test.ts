// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('files outlive a node, and the check says what they lack', async () => {
  const lines = await runExample('files', temporaryDirectory());
  expect(lines.slice(0, 2)).toEqual(["[ 'code', 'notes' ]", 'buy milk and bread']);
  // In the first moments of a new cluster, the small files may have gone to blocks too.
  expect(lines).toContain('/images/blank.raw lacks 1 of 3 copies');
});
