/**
 * Writes `record-3` for later versions to open: `node write-upgraded.mjs`, in a built checkout. It was written by the first
 * version with epoch record 3. Group 0 and a placed group were upgraded, so that a version of the state machine stands in
 * epoch records, STOP entries, snapshots and the catalog. Each has a command of version 1 and one of version 2.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

const directory = join(import.meta.dirname, 'record-3');
rmSync(directory, { recursive: true, force: true });
for (const name of ['ledger', 'ledger-upgraded']) {
  const stateMachine = new URL(`../machines/${name}.mjs`, import.meta.url);
  const cluster = await Cluster.start({
    nodes: 1,
    stateMachine,
    storage: { directory },
    segmentBytes: 4_096,
  });
  const group = await cluster.openGroup('placed', { stateMachine, members: ['a'] });
  await group.propose(name);
  await cluster.propose(name);
  // Time for the snapshots and the placement that follow an upgrade.
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  await cluster.stop();
}
