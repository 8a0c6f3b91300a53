// @module-tag slow
/** The invariant of lease time holds where it is hardest to keep, and breaks when its guards are taken out. */
import { algorithms } from '@quorate/consensus/algorithm';
import { afterEach, expect, test } from 'vitest';
import { simulateCluster, type WorkloadCluster } from '../src/index.ts';
import { stampsByWallClock } from './guards/lease-time.ts';
import { method } from './guards/removal.ts';
import { putAllBack, takeOut } from './guards/take-out.ts';
import { timedCounter } from './timed-counter.ts';

type Workload = (cluster: WorkloadCluster<typeof timedCounter>) => Promise<void>;

afterEach(putAllBack);

async function run(algorithm: string, seeds: number, workload: Workload): Promise<void> {
  for (let seed = 1; seed <= seeds; seed++)
    await simulateCluster({ algorithm, seed, faults: false, stateMachine: timedCounter }, workload);
}

const wallClockLeaps: Workload = async (cluster) => {
  await cluster.propose(1);
  for (const node of cluster.nodes) cluster.faults.jumpClock(node, 60_000);
  await cluster.sleep(1_000);
};

/** A third leader adopts the few entries of the second, and behind them what the first stamped while it was cut off. */
const twoLeadersStamp: Workload = async (cluster) => {
  const { faults, nodes } = cluster;
  await cluster.propose(1);
  const first = await cluster.leader();
  const client = cluster.addClient('of-first');
  await client.propose(1);
  const others = nodes.filter((node) => node !== first);
  await faults.partition([others]);
  for (const to of others) await faults.link({ from: client.name, to, partitioned: true });
  while ((await cluster.leader()) === first) {
    void Promise.allSettled([client.session().propose(1)]);
    await cluster.sleep(10);
  }
  await faults.kill(client.name);
  await cluster.propose(1);
  await faults.kill(await cluster.leader());
  await faults.heal();
  await cluster.propose(1);
};

test.each(algorithms)('%s: a wall clock that leaps does not move lease time', async (algorithm) => {
  await run(algorithm, 1, wallClockLeaps);
  await takeOut([stampsByWallClock]);
  await expect(run(algorithm, 1, wallClockLeaps)).rejects.toThrow(/lease time grew by 60\d{3} ms/);
});

test('multi-paxos: the adopted stamps of a deposed leader do not count', async () => {
  await run('multi-paxos', 10, twoLeadersStamp);
  await takeOut([
    method(
      'consensus/src/state/lease-time.ts#LeaseTime#apply',
      (apply) =>
        (self, { reign, timeMs }) =>
          apply.call(self, { reign: Math.max(reign, self.reign), timeMs }),
    ),
  ]);
  await expect(run('multi-paxos', 10, twoLeadersStamp)).rejects.toThrow('lease time grew by');
});
