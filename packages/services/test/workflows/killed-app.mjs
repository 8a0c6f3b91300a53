// Starts 200 runs, which is safe to repeat, and reports their steps and their end.
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { DurableActors, defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import stock from './stock.mjs';

const [directory, life, ttlMs] = process.argv.slice(2);
const patient = { timeoutMs: 120_000 };

const order = defineWorkflow({
  steps: {
    work({ key }, id, round) {
      process.send({ id, round, key });
      // Half of the runs are in their first step at every kill, so their jobs collect all the losses.
      return sleep(id % 2 === 0 && round === 0 ? (life === 'last' ? 1_000 : 600_000) : 100);
    },
  },
  async run({ id, steps, call }) {
    for (let round = 0; round < 3; round++) {
      await steps.work(id, round);
      await call('stock', 'tea').add(1);
    }
  },
});

const stateMachines = { order: workflowActorUrl, stock: new URL('./stock.mjs', import.meta.url) };
const cluster = await Cluster.start({ nodes: 1, storage: { directory }, stateMachines });
const orders = await Workflows.open(cluster, 'order', order, {
  ...patient,
  eager: false,
  ttlMs: Number(ttlMs),
  concurrency: 200,
});
const runs = Array.from({ length: 200 }, (_, id) => orders.at(`${id}`, patient));
await Promise.all(runs.map((run) => run.start().then(run.result)));
process.send(await (await DurableActors.open(cluster, 'stock', stock, patient)).get('tea', patient));
