// @module-tag slow
/** Threads that really die come back, on their disk or blank. */
import { once } from 'node:events';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterOptions } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { countsOf, eventually, machineUrl, startLedger, temporaryDirectory } from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };

async function startMortal(options: Partial<ClusterOptions>) {
  const cluster = await startLedger({ restart: { delayMs: 20 }, ...options });
  await cluster.propose('before', patient);
  const actors = await cluster.spawn('mortal', machineUrl('mortal-actor'), patient);
  const ends: string[] = [];
  cluster.on('node-down', ({ node, reason }) => ends.push(`${node} ${reason}`));
  return {
    cluster,
    ends,
    /** Repeated, because the actor starts a moment after its node. */
    async die(node: string): Promise<void> {
      const before = ends.length;
      while (ends.length === before) {
        await actors
          .at(node)
          .ask('die', patient)
          .catch(() => undefined);
        await new Promise((resolve) => setImmediate(resolve));
      }
    },
    whole: () => eventually('all are back', async () => (await cluster.health()).status === 'ok', 30_000),
  };
}

test('on a disk: it comes back, a late restart ends nothing, and lost data is given up', async () => {
  const directory = temporaryDirectory();
  const { cluster, ends, die, whole } = await startMortal({ storage: { directory } });
  await die('a');
  await whole();
  expect(await cluster.query('size', { node: 'a', ...patient })).toBe(1);
  await cluster.faults.restart('a');
  expect(ends).toEqual(['a exit']);
  await cluster.faults.restart('a');
  expect(ends).toEqual(['a exit', 'a killed']);

  await cluster.faults.kill('b');
  const givenUp = once(cluster, 'node-given-up');
  cluster.once('node-down', () => renameSync(join(directory, 'c'), join(directory, 'elsewhere')));
  await die('c');
  expect(await givenUp).toEqual([{ node: 'c', attempts: 1, message: expect.stringContaining('is blank') }]);
  // It ended before the other, so it would be back by now.
  expect(cluster.status().nodes['b']?.role).toBe('down');
  expect((await cluster.metrics()).nodeStarts).toBe(3);
});

test('in memory: it is replaced, and has its vote again; without a majority it is given up', async () => {
  const { cluster, die, whole } = await startMortal({ algorithm: 'multi-paxos' });
  cluster.once('node-down', ({ node }) => void cluster.faults.restart(node).catch(() => undefined));
  await die('a');
  await whole();
  await cluster.faults.kill('b');
  await cluster.propose('after', patient);
  expect([...(await countsOf(cluster)).keys()]).toEqual(['before', 'after']);
  const givenUp = once(cluster, 'node-given-up');
  await die('c');
  expect(await givenUp).toMatchObject([{ node: 'c', attempts: 0 }]);
});
