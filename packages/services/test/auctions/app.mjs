/** One process of the auction service. It takes the options of its cluster and the version of the actor. */
import { Cluster } from '@quorate/cluster';
import { DurableActors, Jobs } from '@quorate/services';

process.on('disconnect', () => process.exit(1));
const patient = { timeoutMs: 120_000 };
const module = new URL(`./auction-${process.argv[3]}.mjs`, import.meta.url);
const cluster = await Cluster.start({
  ...JSON.parse(process.argv[2]),
  stateMachines: { auction: module },
  startTimeoutMs: patient.timeoutMs,
});
cluster.on('warning', ({ message }) => process.send({ warning: message }));
process.on('SIGTERM', () => cluster.stop().then(() => process.exit(0)));
await cluster.ready(patient);

// No job runs before the end, because a killed worker would keep its jobs until its lease expires.
const jobs = await Jobs.open(cluster, { work: [], ...patient });
const { default: auction } = await import(module);
const auctions = await DurableActors.open(cluster, 'auction', auction, { jobs, ...patient });
const group = await cluster.openGroup('auction', { stateMachine: 'auction', ...patient });

async function all(items) {
  const found = [];
  for await (const item of items) found.push(item);
  return found;
}

const calls = {
  bid: (id, amount) => auctions.at(id, patient).bid(amount),
  closeAt: (id, atMs) => auctions.at(id, patient).closeAt(atMs),
  auctions: () => all(auctions.list('', patient)),
  countJobs: async () => (await all(jobs.list(patient))).length,
  async runJobs() {
    await Jobs.open(cluster, { work: ['mail'], concurrency: 1, ...patient });
    return Promise.all((await all(jobs.list(patient))).map(({ id }) => jobs.wait(id, patient)));
  },
  leads: () => cluster.here.includes(group.status().leader),
  swap: (algorithm) => cluster.reconfigure({ algorithm }, patient),
  algorithm: () => group.status().algorithm,
  backup: (folder) => cluster.backup(folder, patient),
};

process.on('message', async ({ id, name, args }) => {
  try {
    process.send({ id, result: await calls[name](...args) });
  } catch (error) {
    process.send({ id, error: error.stack });
  }
});
process.send({ isReady: true });
