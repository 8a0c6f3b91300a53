/**
 * Writes rows with parked lanes and kept rejections, under the prefix `/lanes`: `node write-lanes.mjs URL`. The lanes have
 * one receiver, whose group the writer lacks. Those that one commit creates are parked behind the first of them.
 */
import { rejects } from 'node:assert';
import { DurableActors } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';
import debts from '../debts.mjs';
import courier, { senders } from './courier.mjs';

const patient = { timeoutMs: 60_000 };
const cluster = await Cluster.start({
  storage: { postgres: { url: process.argv[2], prefix: '/lanes', actors: 'rows' } },
  stateMachines: {
    sender: new URL('./courier.mjs', import.meta.url),
    debts: new URL('../debts.mjs', import.meta.url),
  },
});
const debtors = await DurableActors.open(cluster, 'debts', debts, patient);
for (const idempotencyKey of ['snapshot', 'log'])
  await rejects(debtors.at('ada', { ...patient, idempotencyKey }).pay(5), /too much/);
const couriers = await DurableActors.open(cluster, 'sender', courier, patient);
await Promise.all(senders.map((id) => couriers.at(id, patient).post()));
await cluster.stop();
