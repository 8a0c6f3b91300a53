// Opens a workflow with the default options, and ends in the given way once the step of its run has begun.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Workflows } from '@quorate/services';

const [directory, way, ttlMs] = process.argv.slice(2);
const patient = { timeoutMs: 120_000 };
const step = new EventTarget();
const begun = once(step, 'begun');

const errand = defineWorkflow({
  steps: {
    work({ signal }) {
      step.dispatchEvent(new Event('begun'));
      return sleep(way === 'close' ? 300 : 600_000, 'script', { signal });
    },
  },
  run: async ({ steps }) => [await steps.work(), await steps.work()],
});

const cluster = await Cluster.connect({ directory, ...patient });
const errands = await Workflows.open(cluster, 'errand', errand, { ...patient, ttlMs: Number(ttlMs) });
await errands.at(way, patient).start();
await begun;
if (way === 'exit') process.exit();
if (way === 'close') await errands.close();
await cluster.stop();
