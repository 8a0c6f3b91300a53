// @module-tag slow
// @module-tag nightly
/** The programs of the guides to jobs and to workflows. */
import { expect, test } from 'vitest';
import { commentedOutput, runExample } from '../run-example.ts';

test('the queue for mail prints what its comments say', async () => {
  expect(await runExample('guides/jobs')).toEqual(commentedOutput('guides/jobs'));
});

test("the checkout charges with the order's key, and ends with its notice", async () => {
  expect(await runExample('guides/workflows')).toEqual(['charged 1200 for order-17/payment', 'parcel 5']);
});
