// @module-tag slow
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('two mails are sent, one fails at once, and the digest is scheduled', async () => {
  expect(await runExample('queue', temporaryDirectory())).toEqual([
    'sent to ada@example.com',
    'sent to grace@example.com',
    expect.stringMatching(/after 1 attempt: alan is not an address$/),
    'digest',
  ]);
});
