// @module-tag slow
// @module-tag nightly
/** An idle cluster does almost nothing, counted in messages and wake-ups, which a busy machine does not increase. */
import type { Cluster } from '@quorate/cluster';
import { describe, expect, test } from 'vitest';
import { algorithms, eventually, type Ledger, startLedger, temporaryDirectory } from './running-cluster.ts';

interface Activity {
  readonly frames: number;
  /** Of all threads of this process; always 0 where the operating system does not count them. */
  readonly wakeUps: number;
}

async function activityOf(cluster: Cluster<Ledger>): Promise<Activity> {
  const nodes = await Promise.all(Object.keys(cluster.status().nodes).map((node) => cluster.inspect(node)));
  const frames = nodes.flatMap(({ peers }) => peers.map(({ framesSent }) => framesSent));
  return {
    frames: frames.reduce((sum, count) => sum + count, 0),
    wakeUps: process.resourceUsage().voluntaryContextSwitches,
  };
}

describe.each(algorithms)('%s', (algorithm) => {
  test.each([1, 16])('three idle nodes with %i groups hardly send or wake', async (groups) => {
    const storage = { directory: temporaryDirectory() };
    const cluster = await startLedger({ algorithm, groups, storage });
    await cluster.propose('the last command for a while');
    // With a heartbeat every 50 ms and a tick every 10 ms it would be about 80 frames and 350 wake-ups.
    await eventually('a calm second', async () => {
      const before = await activityOf(cluster);
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      const after = await activityOf(cluster);
      const frames = after.frames - before.frames;
      const wakeUps = after.wakeUps - before.wakeUps;
      return frames <= 20 && wakeUps <= 150;
    });
    expect(await cluster.propose('and it is still there')).toMatchObject({ position: 2 });
  });
});
