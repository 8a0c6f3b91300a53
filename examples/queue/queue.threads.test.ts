// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { commentedOutput, runExample, temporaryDirectory } from '../run-example.ts';

test('it prints what its comments say', async () => {
  expect(await runExample('queue', temporaryDirectory())).toEqual(commentedOutput('queue'));
});

test('a typed URL runs its task', async () => {
  expect(await runExample('queue/typed')).toEqual(commentedOutput('queue/typed'));
});
