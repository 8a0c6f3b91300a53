// An app with promises, rejections and a context of its own beside a workflow with scopes. It prints what it has seen.
import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, NonRetryableError, Workflows, workflowActorUrl } from '@quorate/services';

const seen = { log: [], unhandled: new Set(), strayContexts: 0, lostRejections: 0 };
process.on('unhandledRejection', ({ message }) => {
  seen.unhandled.add(message);
  if (message === 'of the app') seen.lostRejections--;
});

/** It starts its task as p-queue does. */
const queued = (task) => new Promise((resolve) => queueMicrotask(() => resolve(task())));
class Tracked extends Promise {}

const order = defineWorkflow({
  steps: {
    book: {
      run: (_, what) => sleep(100).then(() => void seen.log.push(`+${what}`)),
      undo: (_, what) => void seen.log.push(`-${what}`),
    },
    decline: () => Promise.reject(new NonRetryableError('of the workflow')),
    leak: () => void Promise.reject(new Error('of a step')),
  },
  async run({ scope, steps, sleep }) {
    await steps.leak();
    // The code of both scopes continues after the storage has been disabled, and the second fails before it is awaited.
    const branch = (what, ms, last) =>
      scope(async () => {
        await sleep(ms).then(() => Tracked.resolve());
        await queued(async () => {
          const [booked, early] = [steps.book(what), last()];
          await booked;
          await early;
        });
      });
    await Promise.allSettled([branch('kept', 10, () => undefined), branch('undone', 10, steps.decline)]);
  },
});

const patient = { timeoutMs: 60_000 };
const cluster = await Cluster.start({
  nodes: 1,
  storage: 'memory',
  stateMachines: { order: workflowActorUrl },
});
cluster.on('warning', () => undefined);
const run = (await Workflows.open(cluster, 'order', order, patient)).at('a', patient);

// These run in every turn of the event loop, and so also while the workflow gets an entry.
const context = new AsyncLocalStorage();
let isOver = false;
const requests = ['ann', 'bob'].map((user) =>
  context.run(user, async () => {
    while (!isOver) {
      await new Promise(setImmediate);
      if (context.getStore() !== user) seen.strayContexts++;
      seen.lostRejections++;
      void Promise.reject(new Error('of the app'));
    }
  }),
);
await context.run('starter', () => run.start().then(run.result));
isOver = true;
await Promise.all(requests);
await cluster.stop();
console.log(JSON.stringify({ ...seen, log: seen.log.sort(), unhandled: [...seen.unhandled].sort() }));
