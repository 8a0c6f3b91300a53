// @module-tag slow
// @module-tag rotating
/** A removed database frees what it has used. `QUORATE_SQL_REMOVALS=1000` removes more of them. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Cluster } from '@quorate/cluster';
import { Database } from '@quorate/sql';
import { expect, onTestFinished, test } from 'vitest';

const removals = Number(process.env['QUORATE_SQL_REMOVALS'] ?? 100);
const perRound = 20;
const patient = { timeoutMs: 60_000 };
const polling = { timeout: 30_000, interval: 10 };

test.skipIf(process.platform === 'win32')(
  'memory, descriptors and files stay level while databases are created and removed',
  async () => {
    const directory = mkdtempSync(`${tmpdir()}/quorate-sql-`);
    const cluster = await Cluster.start({
      nodes: ['a'],
      stateMachine: new URL('../../cluster/test/machines/weighed.mjs', import.meta.url),
      storage: { directory },
      snapshotEveryBytes: 65_536,
      startTimeoutMs: 60_000,
    });
    onTestFinished(() => cluster.stop().finally(() => rmSync(directory, { recursive: true })));
    const stored = () => readdirSync(`${directory}/a/state`, { recursive: true, encoding: 'utf8' });
    const createAndRemove = async (first: number): Promise<void> => {
      const names = Array.from({ length: perRound }, (_, at) => `db${first + at}`);
      const create = async (name: string): Promise<void> => {
        const db = await Database.open(cluster, name, patient);
        // The first statement is large enough to be merged into a file. The pages of the second stay in memory.
        await db.run('create table t as select zeroblob(80000) v', [], patient);
        await db.run('insert into t values (zeroblob(20000))', [], patient);
      };
      await Promise.all(names.map(create));
      await expect
        .poll(() => stored().filter((name) => name.endsWith('.db')), polling)
        .toHaveLength(perRound);
      await Promise.all(names.map((name) => cluster.removeGroup(name, patient)));
      await expect.poll(stored, polling).toEqual([]);
    };
    const measure = async () => ({
      heapBytes: Number(await cluster.query('heap', patient)),
      allBytes: Number(await cluster.query(null, patient)),
      descriptors: readdirSync('/dev/fd').length,
    });

    for (const first of [-2 * perRound, -perRound]) await createAndRemove(first);
    const before = await measure();
    for (let first = 0; first < removals; first += perRound) await createAndRemove(first);
    const after = await measure();
    // Some close later, such as those of an idle side thread.
    await expect.poll(() => readdirSync('/dev/fd').length - before.descriptors, polling).toBeLessThan(10);
    // A removed group of any kind keeps its vacant slot, about 8 kB, until the node restarts.
    expect(after.heapBytes - before.heapBytes).toBeLessThan(2e6 + 10_000 * removals);
    // The connections stay in the thread's engine, which is replaced at 48 MiB. The rest is pools of buffers.
    expect(after.allBytes - after.heapBytes).toBeLessThan(128 * 2 ** 20);
  },
);
