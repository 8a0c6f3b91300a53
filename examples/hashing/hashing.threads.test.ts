/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('a key has the same place in every process', async () => {
  expect(await runExample('hashing')).toEqual(['owner: b', 'replicas: b c', 'shard: 48', 'cache: c']);
});
