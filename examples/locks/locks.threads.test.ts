// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('invoices count on over a restart, and the next in the queue leads', async () => {
  const directory = temporaryDirectory();
  for (const invoice of ['invoice 1', 'invoice 2'])
    expect(await runExample('locks', directory)).toEqual([invoice, 'leader: worker 1', 'leader: worker 2']);
});
