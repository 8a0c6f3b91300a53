/** Writes `indexes`, `backup-indexes` and a cursor of both. They are fixtures of a format, so never write them again. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';

const patient = { timeoutMs: 60_000 };
/** @param {string} name */
const here = (name) => join(import.meta.dirname, name);

/** @param {string} name @param {(tickets: any, cluster: Cluster) => Promise<unknown>} work */
async function release(name, work) {
  const url = new URL(`../indexes/tickets.mjs?${name}`, import.meta.url);
  const storage = { directory: here('indexes') };
  const cluster = await Cluster.start({ nodes: 1, stateMachines: { tickets: url }, storage });
  const tickets = await DurableActors.open(cluster, 'tickets', (await import(url.href)).default, patient);
  await work(tickets, cluster);
  await tickets.close();
  await cluster.stop();
}

await release('plain', (tickets) =>
  tickets.at('scanned', patient).set({ owner: 'ada', rank: -1.5, due: new Date(5), tags: ['x', 'y'] }),
);
await release('indexed', async (tickets) => {
  await tickets.query('byOwner', {}, patient);
  await tickets.at('called', patient).set({ owner: 'ada', rank: 2, due: 'é'.repeat(99), tags: ['x'] });
  writeFileSync(here('indexes-cursor.txt'), (await tickets.query('byOwner', { limit: 1 }, patient)).next);
});
// This actor is stale.
await release('plain', async (tickets, cluster) => {
  await tickets.at('é', patient).set({ owner: 'ada', due: -7n });
  await cluster.backup(here('backup-indexes'), patient);
});
