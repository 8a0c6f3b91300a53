// @module-tag slow
// @module-tag nightly
/** The code of the guide prints what its comments say. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('a database and a state machine of the app have the results that the page shows', async () => {
  expect(await runExample('sql', temporaryDirectory())).toEqual([
    '[ { credit: 7 } ]',
    'Ann',
    'Bob',
    'a receipt for Ann',
    'true Ann',
  ]);
});
