// @module-tag slow
/** The code of the guides prints what its comments say. */
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('the tasks of the guides have the results that the pages show', async () => {
  expect(await runExample('guides')).toEqual([
    'Oslo',
    "users/ann { city: 'Oslo' }",
    'true',
    'visits: 3',
    'put orders/1 paid',
    'writing the report',
    'printing',
    'one of at most four downloads',
    'both parties have arrived',
    'normal',
    'contents-changed read-only',
    'final',
    "[ 'may.txt' ]",
    "[ [ 'book' ], [ 'pen' ] ]",
  ]);
});
