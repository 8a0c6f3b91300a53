/** What job queues promise, each as a test for a simulated cluster. */
import assert from 'node:assert/strict';
import { Kv, type KvOptions, servicesGroupName } from '../../src/index.ts';
import { take } from '../calm-cluster.ts';
import { begun, outcomeOf, range } from '../contract/steps.ts';
import { chaos, patient } from '../contract/test-cluster.ts';
import type { JobsTest } from '../jobs/promises.ts';
import type { SimulatedJobs } from '../jobs/simulated-jobs.ts';

/** Nothing becomes due while the wall clocks disagree, so these stay right. */
const underFaults = {
  faults: chaos.faults.filter((kind) => !kind.includes('clock')),
  calm: ['clocks'],
} as const;
const scripted = { faults: [], calm: ['clocks', 'weather'] } as const;

/** Kills the leader and restarts it, and then cuts off the next one for a while. */
async function replaceLeaders({ cluster }: SimulatedJobs, onKill?: (node: string) => void): Promise<void> {
  const killed = await cluster.leader(servicesGroupName);
  await cluster.faults.kill(killed);
  onKill?.(killed);
  await cluster.sleep(1_000);
  await cluster.faults.restart(killed);
  await cluster.faults.isolate(await cluster.leader(servicesGroupName));
  await cluster.sleep(1_500);
  await cluster.faults.heal();
}

function completesOnce(store: string, layout: KvOptions): JobsTest {
  return {
    name: `an enqueued job completes exactly once, ${store}`,
    simulation: underFaults,
    async run({ cluster, open, task, until }) {
      await using kv = await Kv.open(cluster, { ...patient, ...layout });
      await using jobs = await open({ ttlMs: 2_000 });
      const nodes = new Set<string>();
      const toRestart = new Set(['0', '3', '6', '9']);
      let [attempts, restarted] = [0, 0];
      const sign = task(async (id: string, { put, sleep, node }) => {
        const attempt = ++attempts;
        nodes.add(node);
        await sleep(400);
        for (const part of ['a', 'b']) put(`signed/${id}/${part}`, attempt);
        // The attempt then reports its result before its worker has learned that it was replaced.
        if (toRestart.delete(id)) {
          await Promise.allSettled([jobs.cancel(id, patient), jobs.retry(id, patient)]);
          restarted += 1;
        }
        return attempt;
      });
      await using changes = kv.watch('signed/');
      const ids = range(12).map(String);
      const enqueued = begun(Promise.all(ids.map((id) => jobs.enqueue(sign, id, { ...patient, id }))));
      await until(() => nodes.size > 0);
      // The worker returns with its attempts after they have gone to others.
      const [paused = ''] = nodes;
      await cluster.faults.pause(paused).catch(() => undefined);
      await cluster.sleep(4_000);
      await cluster.faults.resume(paused).catch(() => undefined);
      await enqueued;
      await until(() => restarted === 4);
      const results = await Promise.all(ids.map((id) => jobs.wait(id, patient)));
      const written = new Map<string, unknown>();
      const reading = begun(
        (async () => {
          for await (const change of changes) {
            assert(!written.has(change.key), 'a put was written twice');
            written.set(change.key, 'value' in change && change.value);
          }
        })(),
      );
      await Promise.race([reading, until(() => written.size === 24).then(() => cluster.sleep(1_000))]);
      for (const [at, id] of ids.entries())
        assert.deepEqual(
          [written.get(`signed/${id}/a`), written.get(`signed/${id}/b`)],
          [results[at], results[at]],
        );
    },
  };
}

function existsIfCommitted(store: string, layout: KvOptions): JobsTest {
  return {
    name: `a job exists if and only if its transaction has committed, ${store}`,
    simulation: underFaults,
    async run({ cluster, open, task }) {
      await using kv = await Kv.open(cluster, { ...patient, ...layout });
      await using jobs = await open();
      const echo = task((order: string) => order);
      const place = (store: Kv, queue: typeof jobs, order: string, timeoutMs: number) =>
        store.transact(
          async (t) => {
            t.put('count', ((await t.get<number>('count'))?.value ?? 0) + 1);
            t.put(`orders/${await queue.enqueue(echo, order, { transaction: t })}`, order);
            if (order.endsWith('3')) throw new Error('out of stock');
          },
          { timeoutMs },
        );
      // Its process dies at some step of a commit.
      const client = cluster.addClient('dying');
      const [dyingKv, dyingJobs] = [await Kv.open(client, patient), await open({}, client)];
      void (async () => {
        for (let at = 0; ; at++) await place(dyingKv, dyingJobs, `dying ${at}0`, 5_000);
      })().catch(() => undefined);
      const killing = begun(
        cluster.sleep(cluster.random.next() * 500).then(() => cluster.faults.kill('dying')),
      );
      await Promise.all(
        range(3).map(async (lane) => {
          for (const at of range(6)) await outcomeOf(place(kv, jobs, `${lane} ${at}`, at % 2 ? 60 : 30_000));
        }),
      );
      await killing;
      // A commit whose caller has timed out may still be in flight.
      await cluster.sleep(5_000);
      await kv.put('end', 0, patient);
      const orders = await take(kv.list('orders/', patient));
      const ids = (await take(jobs.list(patient))).map(({ id }) => `orders/${id}`);
      assert.deepEqual(
        ids.sort(),
        orders.map(({ key }) => key),
        'the jobs are not those of the orders',
      );
      assert(orders.length >= 6);
      for (const { key, value } of orders)
        assert.equal(await jobs.wait(key.slice('orders/'.length), patient), value);
    },
  };
}

export const once = completesOnce('without shards', {});
export const onceWithShards = completesOnce('with shards', { shards: 2 });
export const committed = existsIfCommitted('without shards', {});
export const committedWithShards = existsIfCommitted('with shards', { shards: 2 });

export const oneJobForEachTick: JobsTest = {
  name: 'no tick makes two jobs',
  simulation: scripted,
  async run(simulated) {
    const { cluster, open, task } = simulated;
    await using jobs = await open({ ttlMs: 2_000 });
    const nothing = task(() => undefined);
    const define = async (): Promise<void> => {
      await jobs.schedule('cron', nothing, null, { ...patient, queue: 'cron', cron: '* * * * * *' });
      await jobs.schedule('interval', nothing, null, { ...patient, queue: 'interval', everyMs: 1_000 });
    };
    await define();
    await cluster.sleep(3_000);
    await define();
    await replaceLeaders(simulated);
    await cluster.sleep(6_000);
    for (const queue of ['cron', 'interval']) {
      const ticks = (await take(jobs.list({ ...patient, queue }))).map(({ id }) => Number(id.split('@')[1]));
      assert(ticks.length >= 5, `only ${ticks.length} ticks`);
      for (const [at, tick] of ticks.slice(1).entries()) {
        const apartMs = tick - (ticks[at] as number);
        assert(apartMs > 0 && apartMs % 1_000 === 0, `a tick has made two jobs: ${ticks}`);
      }
    }
  },
};

export const withinConcurrency: JobsTest = {
  name: 'no more jobs of a queue run than its concurrency allows, also while cancelled ones stop',
  simulation: scripted,
  async run(simulated) {
    const { cluster, open, task, until } = simulated;
    await using jobs = await open({ ttlMs: 10_000 });
    await jobs.configure('narrow', { ...patient, concurrency: 2 });
    const running = new Map<object, string>();
    let most = 0;
    const work = task(async (_, context) => {
      most = Math.max(most, running.set(context, context.node).size);
      await context.sleep(600);
      running.delete(context);
    });
    const ids = await Promise.all(
      range(14).map(() => jobs.enqueue(work, null, { ...patient, queue: 'narrow' })),
    );
    await until(() => running.size > 0);
    await jobs.cancel(ids[0] as string, patient);
    await cluster.sleep(500);
    await replaceLeaders(simulated, (killed) => {
      for (const [attempt, node] of running) if (node === killed) running.delete(attempt);
    });
    await Promise.all(ids.slice(1).map((id) => jobs.wait(id, patient)));
    assert.equal(most, 2, 'the concurrency was exceeded');
  },
};

export const withinRate: JobsTest = {
  name: 'no more jobs of a queue start than its rate limit allows',
  simulation: scripted,
  async run(simulated) {
    const { cluster, open, task } = simulated;
    await using jobs = await open({ ttlMs: 2_000 });
    await jobs.configure('slow', { ...patient, rateLimit: { max: 3, perMs: 4_000 } });
    const starts: number[] = [];
    const work = task(() => void starts.push(cluster.clock.nowMs()));
    const ids = await Promise.all(
      range(12).map(() => jobs.enqueue(work, null, { ...patient, queue: 'slow' })),
    );
    await cluster.sleep(500);
    await replaceLeaders(simulated);
    await Promise.all(ids.map((id) => jobs.wait(id, patient)));
    // The limit holds for the moments at which jobs are assigned, and a worker may learn of that a little later.
    for (const [at, startMs] of starts.slice(3).entries())
      assert(startMs - (starts[at] as number) > 2_500, `the rate was exceeded: ${starts}`);
  },
};
