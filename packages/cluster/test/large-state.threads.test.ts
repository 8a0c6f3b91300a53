// @module-tag slow
// @module-tag rotating
/** Snapshots of a state with a hundred thousand entries disturb neither writers nor the leader. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { algorithms, eventually, machineUrl, temporaryDirectory } from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };

test.each(oneInCi(algorithms, 1))(
  '%s: its leader leads on while it is saved, and a restart finds all of it',
  async (algorithm) => {
    const directory = temporaryDirectory();
    const options = {
      algorithm,
      stateMachine: machineUrl('accounts'),
      storage: { directory },
      snapshotEveryBytes: 4_096,
    };
    const count = 100_000;
    const step = 5_000;
    const cluster = await Cluster.start(options);
    const snapshots = (): number =>
      new Set(readdirSync(join(directory, 'a/snapshots')).filter((name) => name.endsWith('.qsnap'))).size;
    const seen = new Set<string>();
    let writes = 0;
    try {
      for (let first = 0; first < count; first += step)
        await cluster.propose({ first, count: step }, patient);
      const leaders: string[] = [];
      cluster.on('leader', ({ node }) => leaders.push(node));
      await eventually(
        'four snapshots were taken',
        async () => {
          writes += 1;
          await cluster.propose({ first: writes % count, count: 1, fill: new Uint8Array(500) }, patient);
          for (const name of readdirSync(join(directory, 'a/snapshots')))
            if (name.endsWith('.qsnap')) seen.add(name);
          return seen.size >= 4;
        },
        40_000,
      );
      expect(snapshots()).toBeLessThanOrEqual(3);
      expect(leaders).toEqual([]);
    } finally {
      await cluster.stop();
    }
    const again = await Cluster.start(options);
    try {
      expect(await again.query(null, patient)).toBe(count + writes);
    } finally {
      await again.stop();
    }
  },
);
