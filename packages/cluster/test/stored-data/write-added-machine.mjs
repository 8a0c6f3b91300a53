/**
 * Writes `added-machine`: `node write-added-machine.mjs CHECKOUT`, with a build of commit 74fd9261. That release added the
 * first state machine at a start, so the log has no STOP between a snapshot without a state machine and the commands.
 */
import { readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';

const packageFolder = resolve(process.argv[2], 'packages/consensus');
const { Cluster } = await import(join(packageFolder, 'dist/index.js'));
const stateMachine = new URL(`file://${packageFolder}/test/cluster/machines/ledger.mjs`);
const directory = join(import.meta.dirname, 'added-machine');
const options = {
  nodes: 1,
  storage: { directory },
  segmentBytes: 4_096,
  stateMachines: { ledger: stateMachine },
};
const patient = { timeoutMs: 60_000 };
rmSync(directory, { recursive: true, force: true });

const before = await Cluster.start({ ...options, snapshotEveryBytes: 4_096 });
for (let at = 0; readdirSync(join(directory, 'a/snapshots')).length === 0; at++) {
  const name = `${at}`.padEnd(128, '-');
  await before.openGroup(name, { stateMachine: 'ledger', ...patient });
  await before.removeGroup(name, patient);
}
await setTimeout(1_000);
await before.stop();

const after = await Cluster.start({ ...options, stateMachine });
await after.propose('old', patient);
await after.stop();
