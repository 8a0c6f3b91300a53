// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('the first run creates the group, and the second finds it', async () => {
  const directory = temporaryDirectory();
  expect(await runExample('named-groups', directory)).toEqual(['visits: 1']);
  expect(await runExample('named-groups', directory)).toEqual(['visits: 2']);
});
