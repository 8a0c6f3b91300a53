// @module-tag slow
import { expect, test } from 'vitest';
import { runTwins } from './twins.ts';

test('a running replica and one that is restored before every command agree, with each other and with earlier builds', async () => {
  // If this changes, so have results, digests or the point at which a limit is reached, and old logs replay differently.
  expect(await runTwins(1, 5)).toMatchInlineSnapshot(`
    {
      "checksum": "7ac25b90be46a3f5",
      "succeeded": 2767,
    }
  `);
});
