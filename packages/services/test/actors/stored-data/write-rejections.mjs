/**
 * Writes rejections that are kept with their keys, for later versions to open: one in a snapshot, and one in the log
 * behind it. The first build with that format has run this, and each release runs it with its number behind both names:
 *
 *     node write-rejections.mjs rejections backup-rejections
 */

import { DurableActors } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';
import debts from '../debts.mjs';

const [directory, backup] = process.argv.slice(2);
const stateMachines = { debts: new URL('../debts.mjs', import.meta.url) };
const patient = { timeoutMs: 60_000 };

async function write(idempotencyKey) {
  const cluster = await Cluster.start({
    stateMachines,
    nodes: 1,
    storage: { directory },
    segmentBytes: 32_768,
  });
  const actors = await DurableActors.open(cluster, 'debts', debts, patient);
  await actors
    .at('ada', { ...patient, idempotencyKey })
    .pay(5)
    .catch(({ details }) => console.log(details));
  return cluster;
}

await (await write('snapshot')).stop();
await (await write('log')).backup(backup, patient);
// Stopping the cluster would write another snapshot. The lock files that remain are not stored.
process.exit();
