// @module-tag slow
/** Nodes free the buffers of large entries, which the simulation does not. A freed payload would look like a no-op. */
import { createHash, randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import {
  freshIds,
  leaderOf,
  machineUrl,
  startLedger,
  temporaryDirectory,
  withOutstanding,
} from './running-cluster.ts';

const patient = { timeoutMs: 60_000 };
const nodes = ['a', 'b', 'c'];
const largeBytes = 270_000;

test.each([
  { algorithm: 'raft', next: 'multi-paxos', isOnDisk: true },
  { algorithm: 'multi-paxos', next: 'raft', isOnDisk: true },
  { algorithm: 'raft', next: 'multi-paxos', isOnDisk: false },
] as const)(
  'large entries are freed, but not while any member needs them, with %j',
  async ({ algorithm, next, isOnDisk }) => {
    const cluster = await startLedger({
      algorithm,
      stateMachine: machineUrl('hashing'),
      storage: isOnDisk ? { directory: temporaryDirectory() } : 'memory',
      snapshotEveryBytes: 2 ** 20,
      electionTimeoutMs: [600, 900],
    });
    const failures: unknown[] = [];
    cluster.on('node-failed', (failure) => failures.push(failure));
    const { faults } = cluster;
    const sessions = [cluster.session(), cluster.session(), cluster.session()];
    const applied: Uint8Array[] = [];
    const write = (each: number): Promise<unknown> =>
      Promise.all(
        sessions.map((session, at) =>
          withOutstanding(freshIds(each), 1, async (id) => {
            // A small entry can share the buffer of a large one.
            const fill = randomBytes(at === 0 && applied.length > 0 ? 100 : largeBytes);
            applied[(await session.propose({ id, fill }, patient)).position] = fill;
          }),
        ),
      );
    const expectAllApplied = async (): Promise<void> => {
      const hash = applied.reduce(
        (sum, fill) => createHash('sha1').update(sum).update(fill).digest('hex'),
        '',
      );
      for (const node of nodes)
        expect(await cluster.query('all', { ...patient, node }), node).toMatchObject({
          count: applied.length,
          hash,
          firstBytes: largeBytes,
        });
    };
    const follower = async (): Promise<string> => ((await leaderOf(cluster)) === 'a' ? 'b' : 'a');

    for (let round = 0; round < 5; round++) {
      await write(3);
      await expectAllApplied();
    }
    for (const node of nodes) {
      const { freed } = (await cluster.query('all', { ...patient, node })) as { freed: number };
      expect(freed, node).toBeGreaterThan(0);
    }

    // The member is first sent entries that are about to be freed, and in the end a snapshot.
    for (const missed of [2, 3, 8]) {
      const lagging = await follower();
      await faults.partition([[lagging], nodes.filter((node) => node !== lagging)]);
      await write(missed);
      await faults.heal();
      await expectAllApplied();
    }

    for (const from of nodes)
      for (const to of nodes) if (from !== to) await faults.link({ from, to, duplicate: 0.3, reorder: 0.3 });
    await write(4);
    const killed = await leaderOf(cluster);
    await Promise.all([write(6), faults.kill(killed)]);
    await Promise.all([write(4), isOnDisk ? faults.restart(killed) : cluster.replace(killed, patient)]);
    await expectAllApplied();
    await Promise.all([write(8), cluster.reconfigure({ algorithm: next }, patient)]);
    await expectAllApplied();
    expect(failures).toEqual([]);
  },
  180_000,
);
