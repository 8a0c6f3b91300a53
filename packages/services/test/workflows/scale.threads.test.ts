// @module-tag slow
// @module-tag nightly
/** What long histories and many sleeping runs cost. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Jobs, Workflows, workflowActorUrl } from '@quorate/services';
import { expect, type TestContext, test } from 'vitest';
import { Children } from '../processes/child.ts';
import { all, dayMs, patient } from './contract.ts';

setFlagsFromString('--expose-gc');
const collect: () => void = runInNewContext('gc');

function start({ onTestFinished }: TestContext): Promise<Cluster> {
  const storage = { directory: new Children(onTestFinished).folder };
  return Cluster.start({ nodes: 1, storage, stateMachines: { order: workflowActorUrl } });
}

test('a step of a run with 3,000 costs no more CPU time than one of a run with 300', async (context) => {
  await using cluster = await start(context);
  const order = defineWorkflow({
    steps: { next: (_, count: number) => count + 1 },
    async run({ steps }, length: number) {
      for (let count = 0; count < length; ) count = await steps.next(count);
    },
  });
  await using orders = await Workflows.open(cluster, 'order', order, patient);
  let runs = 0;
  const microsecondsOfStep = async (length: number): Promise<number> => {
    const before = process.cpuUsage();
    for (let steps = 0; steps < 3_000; steps += length) {
      const run = orders.at(`${++runs}`, patient);
      await run.start(length).then(run.result);
    }
    const { user, system } = process.cpuUsage(before);
    return Math.round((user + system) / 3_000);
  };
  await microsecondsOfStep(300);
  const [long, short] = [await microsecondsOfStep(3_000), await microsecondsOfStep(300)];
  await context.annotate(`${short} µs for a step of 300, and ${long} µs for one of 3,000`);
  expect(long / short).toBeLessThan(1.5);
});

test("100,000 sleeping runs hold no job, and no more of a worker's heap than 5,000", {
  timeout: 1_200_000,
}, async (context) => {
  await using cluster = await start(context);
  const order = defineWorkflow({ run: ({ sleep }) => sleep(dayMs) });
  await using orders = await Workflows.open(cluster, 'order', order, patient);
  await using jobs = await Jobs.open(cluster, { threads: false, work: [] });
  const slowly = { timeout: patient.timeoutMs };
  let runs = 0;
  const heapMbWith = async (count: number): Promise<number> => {
    while (runs < count) {
      await Promise.all(Array.from({ length: 1_000 }, () => orders.at(`${++runs}`, patient).start()));
      await expect.poll(() => orders.get(`${runs}`, patient), slowly).toMatchObject({ status: 'waiting' });
    }
    await expect.poll(() => all(jobs.list({ limit: 1 })), slowly).toEqual([]);
    collect();
    return Math.round(process.memoryUsage().heapUsed / 1e5) / 10;
  };
  const [few, many] = [await heapMbWith(5_000), await heapMbWith(100_000)];
  await context.annotate(`${few} MB with 5,000, and ${many} MB with 100,000`);
  expect(many - few).toBeLessThan(5);
  expect((await all(orders.list())).filter(({ status }) => status === 'waiting')).toHaveLength(100_000);
});
