/** Writes the folder `workflows` for later versions to open, after a build. Two runs wait for their children. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Workflows, workflowActorUrl } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { booking, helper } from './booking.mjs';

const storage = { directory: join(import.meta.dirname, 'workflows') };
const stateMachines = { booking: workflowActorUrl, helper: workflowActorUrl };
const patient = { timeoutMs: 60_000 };
const cluster = await Cluster.start({ nodes: 1, storage, stateMachines, segmentBytes: 16_384 });
const bookings = await Workflows.open(cluster, 'booking', booking, patient);
const helpers = await Workflows.open(cluster, 'helper', helper, patient);
for (const id of ['completes', 'is cancelled']) {
  await bookings.at(id, patient).start({ to: 'Åre', on: new Date(5) });
  await bookings.at(id, patient).notify('early', 7n);
  while (!(await bookings.get(id, patient))?.waitingFor.join().includes('child')) await sleep(100);
}
await sleep(3_000);
await Promise.all([bookings.close(), helpers.close()]);
await cluster.stop();
