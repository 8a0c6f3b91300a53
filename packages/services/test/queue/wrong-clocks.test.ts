// @module-tag slow
/** Dates, schedules and queues when clocks are wrong, and after they were corrected. */
import { defineStateMachine } from '@quorate/consensus';
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { Kv, servicesGroupName } from '../../src/index.ts';
import { take } from '../calm-cluster.ts';
import { largeTuning, simulateJobs } from '../jobs/simulated-jobs.ts';

const dayMs = 86_400_000;
const options = { seed: 1, faults: false, tuning: largeTuning } as const;

const stateMachine = defineStateMachine({ version: 1 }, () => ({
  apply: (_: null, context) => context.timeMs,
  query: () => null,
  snapshot: () => ({}),
  restore: () => undefined,
}));

test.each([dayMs, -dayMs])('timeMs ignores a leader whose clock is off by %i ms', async (byMs) => {
  await simulateCluster({ ...options, stateMachine }, async (cluster) => {
    cluster.faults.jumpClock(await cluster.leader(), byMs);
    expect(Math.abs(Number(await cluster.propose(null)) - cluster.clock.wallMs())).toBeLessThan(3_000);
  });
});

test.each([dayMs, -dayMs])('the first deadline ignores a leader whose clock is off by %i ms', (byMs) =>
  simulateJobs(options, async ({ cluster }) => {
    const kv = await Kv.open(cluster);
    await kv.put('warm', 1);
    cluster.faults.jumpClock(await cluster.leader(servicesGroupName), byMs);
    await kv.put('code', 1, { ttlMs: 10_000 });
    const leftMs = ((await kv.get('code'))?.expiresAtMs ?? 0) - cluster.clock.wallMs();
    expect(Math.abs(leftMs - 10_000)).toBeLessThan(3_000);
  }),
);

test('a deadline waits for the member that can outvote a wrong clock, and other writes go on', () =>
  simulateJobs(options, async ({ cluster, open, task }) => {
    const kv = await Kv.open(cluster);
    await using jobs = await open();
    await kv.put('warm', 1, { ttlMs: dayMs });
    const leader = await cluster.leader(servicesGroupName);
    const silent = cluster.nodes.find((node) => node !== leader) as string;
    await cluster.faults.kill(silent);
    cluster.faults.jumpClock(leader, dayMs);
    const echo = task((input: number) => input);
    for (const write of [
      () => kv.put('code', 1, { ttlMs: 10_000 }),
      () => kv.increment('rate', 1, { ttlMs: 10_000 }),
      () => kv.transact((t) => t.put('code', 1, { ttlMs: 10_000 })),
      () => jobs.enqueue(echo, 1, { delayMs: 10_000 }),
    ])
      await expect(write()).rejects.toThrow('Synchronize the clocks');
    await kv.put('plain', 1);
    expect(await jobs.wait(await jobs.enqueue(echo, 2))).toBe(2);
    await Promise.all([
      kv.put('code', 1, { ttlMs: 10_000, timeoutMs: 30_000 }),
      cluster.faults.restart(silent),
    ]);
    const leftMs = ((await kv.get('code'))?.expiresAtMs ?? 0) - cluster.clock.wallMs();
    expect(Math.abs(leftMs - 10_000)).toBeLessThan(3_000);
  }));

test.each([5_000, -5_000, 50_000])(
  'after the leader has crashed, a clock that is off by %i ms rejects no deadline',
  (byMs) =>
    simulateJobs(options, async ({ cluster }) => {
      const kv = await Kv.open(cluster);
      await kv.put('warm', 1, { ttlMs: dayMs });
      const leader = await cluster.leader(servicesGroupName);
      const followers = cluster.nodes.filter((node) => node !== leader);
      // After a restart they know nothing of the leader's clock.
      for (const node of followers) await cluster.faults.kill(node).then(() => cluster.faults.restart(node));
      cluster.faults.jumpClock(followers[0] as string, byMs);
      await cluster.faults.kill(leader);
      const beganMs = Math.floor(cluster.clock.wallMs());
      await kv.put('code', 1, { ttlMs: 10_000 });
      const startMs = ((await kv.get('code'))?.expiresAtMs ?? 0) - 10_000;
      expect(startMs).toBeGreaterThanOrEqual(beganMs);
      expect(startMs).toBeLessThan(cluster.clock.wallMs() + Math.max(0, byMs) + 1_000);
    }),
);

test('schedules, rate limits and retries resume after all clocks were corrected', () =>
  simulateJobs(options, async ({ cluster, open, task }) => {
    await using jobs = await open();
    const ran = new Set<string>();
    const note = task((name: string) => {
      ran.add(name);
      if (name === 'retry') throw new Error('not yet');
    });
    await jobs.schedule('every', note, 'every', { everyMs: 1_000 });
    await jobs.schedule('cron', note, 'cron', { cron: '* * * * * *' });
    const runAt = new Date(cluster.clock.wallMs() + 2 * dayMs);
    await jobs.schedule('later', note, 'later', { everyMs: 1_000, runAt });
    await jobs.configure('limited', { rateLimit: { max: 1, perMs: 1_000 } });
    for (let count = 0; count < 30; count++) await jobs.enqueue(note, 'limited', { queue: 'limited' });
    await jobs.enqueue(note, 'retry', { retries: 100 });
    for (const byMs of [dayMs, -dayMs]) {
      for (const node of cluster.nodes) cluster.faults.jumpClock(node, byMs);
      ran.clear();
      await cluster.sleep(3_000);
    }
    ran.clear();
    await cluster.sleep(30_000);
    expect([...ran].sort()).toEqual(['cron', 'every', 'limited', 'retry']);
  }));

test.each([{}, { delayMs: 4_000 }])('a schedule with %j keeps its pace when its input changes', (start) =>
  simulateJobs(options, async ({ cluster, open, task }) => {
    await using jobs = await open();
    const echo = task((release: number) => release);
    for (let release = 1; release <= 3; release++) {
      await jobs.schedule('report', echo, release, { everyMs: 4_000, ...start });
      await cluster.sleep(3_000);
    }
    const ticks = await take(jobs.list());
    expect(await Promise.all(ticks.map(({ id }) => jobs.wait(id)))).toEqual([2, 3]);
  }),
);

test('a schedule whose runAt has passed ticks once at once, and keeps its phase', () =>
  simulateJobs(options, async ({ cluster, open, task }) => {
    await using jobs = await open();
    const runAtMs = Math.floor(cluster.clock.wallMs()) - 33 * dayMs;
    const nothing = task(() => null);
    await jobs.schedule('wages', nothing, null, { everyMs: 14 * dayMs, runAt: new Date(runAtMs) });
    await cluster.sleep(3_000);
    expect((await take(jobs.list())).map(({ id }) => id)).toEqual([`wages@${runAtMs + 28 * dayMs}`]);
    expect(await jobs.schedules()).toMatchObject([{ nextAtMs: runAtMs + 42 * dayMs }]);
  }));
