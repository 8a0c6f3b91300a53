// @module-tag slow
/** Values keep their types on the way through the threads of tasks, and in `AvailableKv`. */
import assert from 'node:assert';
import { Cluster } from '@quorate/consensus';
import { AvailableKv, Jobs } from '@quorate/services';
import { test } from 'vitest';

const patient = { timeoutMs: 30_000 };
const values = [
  Buffer.from('hi'),
  `\ufeff${'id,name\n'.repeat(10)}`,
  { at: new Date(5), ids: new Map([[1n, new Set([2])]]) },
];

test('a task and AvailableKv return what they were given', async () => {
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  await using jobs = await Jobs.open(cluster, patient);
  await using available = await AvailableKv.open(cluster, patient);
  const task = new URL('./compute/task.mjs', import.meta.url);
  for (const [at, value] of values.entries()) {
    assert.deepStrictEqual(await jobs.run(task, ['echo', value], patient), value);
    await available.put(`key/${at}`, value, patient);
    assert.deepStrictEqual((await available.get(`key/${at}`, patient)).values, [value]);
  }
});
