// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('a fifth node takes a fifth of the 192 copies, and money moves between shards', async () => {
  expect(await runExample('shards', temporaryDirectory())).toMatchInlineSnapshot(`
    [
      "copies on e: 38",
      "account/ann 15 in shard 22",
      "account/bob 10 in shard 30",
    ]
  `);
});
