/** Writes the folder `scoped-runs` for later versions to open, after a build. Two runs wait in a scope, and a tick for a worker. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Workflows, workflowActorUrl } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { subscriptionOf } from './subscription.mjs';

const storage = { directory: join(import.meta.dirname, 'scoped-runs') };
const stateMachines = { subscription: workflowActorUrl };
const patient = { timeoutMs: 60_000 };
const cluster = await Cluster.start({ nodes: 1, storage, stateMachines, segmentBytes: 16_384 });
const runs = await Workflows.open(cluster, 'subscription', subscriptionOf(2), patient);
for (const id of ['completes', 'is cancelled']) {
  await runs.at(id, patient).start(new Date(5));
  await runs.at(id, patient).append('message', 7n);
  while (!(await runs.get(id, patient))?.waitingFor.includes('notice message #1')) await sleep(100);
}
await runs.close();
const client = await Workflows.open(cluster, 'subscription', subscriptionOf(2), { ...patient, work: false });
await client.schedule('often', new Date(7), { ...patient, everyMs: 1_000 });
await sleep(3_000);
await client.close();
await cluster.stop();
