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

test('they also agree at level 4', async () => {
  expect(await runTwins(6, 2, 4)).toMatchInlineSnapshot(`
    {
      "checksum": "db9816a25db96b04",
      "succeeded": 1457,
    }
  `);
});

test('they also agree if they go from level 5 to 6', async () => {
  expect(await runTwins(8, 1, (position) => (position < 100 ? 5 : 6))).toMatchInlineSnapshot(`
    {
      "checksum": "3d65f0735261964a",
      "succeeded": 616,
    }
  `);
});
