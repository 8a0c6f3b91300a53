/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('each node has an actor of its own', async () => {
  expect(await runExample('service-actor')).toEqual(['a has 1', 'b has 1', 'c has 1']);
});
