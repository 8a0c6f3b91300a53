// @module-tag slow
// @module-tag nightly
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('only the order that is shipped costs stock and money', async () => {
  expect(await runExample('saga', temporaryDirectory())).toEqual([
    '1000 to 12 Mill Lane: sold out',
    '40 to 12 Mill Lane: declined',
    '2 to Atlantis: undeliverable',
    '2 to 12 Mill Lane: shipped',
    '{ available: 48, price: 4 } { balance: 12 }',
  ]);
});

test('the workflow leaves the same stock and money', async () => {
  expect(await runExample('saga/workflow', temporaryDirectory())).toEqual([
    '1000 to 12 Mill Lane: Error: Only 50 are left.',
    '40 to 12 Mill Lane: Error: The balance is only 20.',
    '2 to Atlantis: NonRetryableError: The address has no house number.',
    '2 to 12 Mill Lane: shipped',
    '{ available: 48, price: 4 } { balance: 12 }',
  ]);
});
