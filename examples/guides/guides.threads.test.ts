// @module-tag slow
// @module-tag nightly
/** The code of the guides prints what its comments say. */
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('the tasks of the guides have the results that the pages show', async () => {
  expect(await runExample('guides')).toEqual([
    'Oslo',
    "users/ann { city: 'Oslo' }",
    'true',
    'visits: 3',
    'true',
    'log/05-01',
    '3 3',
    'put orders/1 paid',
    'writing the report',
    'printing',
    'one of at most four downloads',
    'holding 2 locks',
    'account/ann 1 0',
    'account/bob 1 0',
    'both parties have arrived',
    'normal',
    'contents-changed read-only',
    'final',
    'true',
    "[ 'may.txt' ]",
    "[ [ 'book' ], [ 'pen' ] ]",
  ]);
});
