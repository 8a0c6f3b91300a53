// @module-tag slow
// @module-tag rotating
/** `cluster.skip` with timers, tasks, schedules and leases. */
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isInCi, oneInCi } from '../../../core/test/ci-sample.ts';
import { upTo } from '../../../core/test/sequences.ts';
import {
  DurableActors,
  defineDurableActor,
  defineTask,
  Jobs,
  Kv,
  type Reply,
  serviceStateMachines,
} from '../../src/index.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const patient = { timeoutMs: 120_000 };
const mailUrl = new URL('./no-such-mail.js', import.meta.url);

const signup = defineDurableActor({
  state: { dueMs: 0, day: 0, receipts: [] as string[] },
  tasks: { mail: mailUrl },
  timers: {
    remind({ state, setTimer, enqueue }) {
      enqueue('mail', ++state.day, { reply: 'sent', backoff: { delayMs: hourMs, delayMsMax: dayMs } });
      state.dueMs += dayMs;
      setTimer('remind', state.dueMs);
    },
    broken() {
      throw new TypeError('a bug of the app');
    },
  },
  replies: {
    sent: ({ state }, reply: Reply<string>) => void state.receipts.push(reply.ok ? reply.value : 'failed'),
  },
  methods: {
    start({ state, nowMs, setTimer }, timer: 'remind' | 'broken') {
      state.dueMs = nowMs + dayMs;
      setTimer(timer, state.dueMs);
    },
  },
});

/** @returns the warnings */
async function simulate(
  options: Partial<ClusterSimulationOptions>,
  workload: (cluster: WorkloadCluster) => Promise<void>,
) {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const stateMachines = { ...serviceStateMachines, signup };
  await simulateCluster({ seed: 1, faults: false, stateMachines, ...options }, workload);
  return warn.mock.calls.map(([line]) => line);
}

/** The mail of the third day fails twice. */
async function signUp(cluster: WorkloadCluster) {
  const beganMs = cluster.clock.wallMs();
  const hours: number[] = [];
  let failures = 0;
  const mail = defineTask((day: number) => {
    hours.push(Math.round((cluster.clock.wallMs() - beganMs) / hourMs));
    if (day === 3 && failures++ < 2) throw new Error('the mail server is down');
    return `day ${day}`;
  });
  const jobs = await Jobs.open(cluster, { ...patient, threads: false, modules: { [mailUrl.href]: mail } });
  const signups = await DurableActors.open(cluster, 'signup', signup, { ...patient, jobs });
  await signups.at('ada', patient).start('remind');
  return { signups, hours };
}

const receipts = upTo(7).map((day) => `day ${day}`);

const weeks = isInCi ? 2 : 50;

test.each(upTo(weeks))(
  'a week has seven reminders, two retries and their replies (seed %i)',
  async (seed) => {
    const algorithm = seed % 2 === 0 ? 'raft' : 'multi-paxos';
    const warnings = await simulate({ seed, algorithm, virtualMsMax: 10_000 }, async (cluster) => {
      const { signups, hours } = await signUp(cluster);
      const endMs = cluster.clock.wallMs() + 7 * dayMs;
      await cluster.skip(7 * dayMs);
      expect(cluster.clock.wallMs() - endMs).toSatisfy((ms: number) => ms >= 0 && ms <= 5_500);
      expect(hours).toEqual([24, 48, 72, 73, 75, 96, 120, 144, 168]);
      expect(await signups.get('ada')).toMatchObject({ receipts });
    });
    expect(warnings.filter((line) => !String(line).includes('the mail server is down'))).toEqual([]);
  },
);

test.each(oneInCi([2, 3]))('the week also passes under the faults of the seed %i', async (seed) => {
  await simulate({ seed, faults: true }, async (cluster) => {
    const { signups } = await signUp(cluster);
    await cluster.skip(7 * dayMs);
    cluster.faults.stop();
    await cluster.skip(12 * hourMs);
    expect((await signups.get('ada', patient))?.receipts.toSorted()).toEqual(receipts);
  });
});

test('a lease does not keep the stops of a skip busy', async () => {
  await simulate({ nodes: 1 }, async (cluster) => {
    await (await Kv.open(cluster)).lease({ ttlMs: 30_000 });
    const beganMs = cluster.clock.nowMs();
    for (let stop = 1; stop <= 10; stop++) void cluster.sleep(stop * hourMs);
    await cluster.skip(dayMs);
    // The first minute passes without a jump, so that the leases of killed clients expire.
    expect(cluster.clock.nowMs() - beganMs).toBeLessThan(90_000);
  });
});

test("only a skip's first two stops get a fault", async () => {
  const strikesIn = async (stops: number) => {
    const { strikes } = await simulateCluster({ seed: 1, nodes: 1 }, async (cluster) => {
      for (let stop = 1; stop <= stops; stop++) void cluster.sleep(stop * hourMs);
      await cluster.skip((stops + 1) * hourMs);
    });
    return Object.values(strikes).reduce((sum, count) => sum + count);
  };
  // The last jump leads to the end, which gets no fault. One fault, such as a storm, can count as many strikes.
  const [none, one, two] = [await strikesIn(0), await strikesIn(1), await strikesIn(2)];
  expect([none, one > 0, two > one, await strikesIn(6)]).toEqual([0, true, true, two]);
});

test('the clocks that a seed has set apart agree again, unlike those that the test has', async () => {
  await simulate({ faults: ['jump-clock'], calm: ['clocks'] }, async (cluster) => {
    const signups = await DurableActors.open(cluster, 'signup', signup, patient);
    await cluster.sleep(120_000);
    cluster.faults.stop();
    await signups.at('ada').start('broken');
    cluster.faults.jumpClock('a', dayMs);
    cluster.faults.jumpClock('b', -dayMs);
    await cluster.sleep(10_000);
    await expect(signups.at('bob').start('broken')).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
  });
});

test('it stops at schedules, delayed jobs and long sleeps, and waits for a slow task', async () => {
  await simulate({}, async (cluster) => {
    const seen: string[] = [];
    const note = (what: string) =>
      seen.push(`${new Date(cluster.clock.wallMs()).toISOString().slice(11, 16)} ${what}`);
    const task = defineTask((what: string) => cluster.sleep(30_000).then(() => note(what)));
    const jobs = await Jobs.open(cluster, { threads: false, modules: { [mailUrl.href]: task } });
    await jobs.schedule('report', mailUrl, 'cron', { cron: '30 9,15 * * *' });
    await jobs.enqueue(mailUrl, 'delayed', { delayMs: 12 * hourMs });
    void cluster
      .addClient('other')
      .sleep(13 * hourMs)
      .then(() => note('awake'));
    await cluster.skip(dayMs);
    expect(seen).toEqual(['09:30 cron', '12:00 delayed', '13:00 awake', '15:30 cron']);
    expect(cluster.addClient('late').clock.wallMs()).toBe(cluster.clock.wallMs());
  });
});

test('it waits for the retries of run, whose pauses only the worker knows', async () => {
  await simulate({}, async (cluster) => {
    let attempts = 0;
    const task = defineTask(() => (++attempts < 10 ? Promise.reject(new Error('not yet')) : null));
    const jobs = await Jobs.open(cluster, { threads: false, modules: { [mailUrl.href]: task } });
    const running = jobs.run(mailUrl, null, { retries: 9 });
    await cluster.skip(dayMs);
    expect(attempts).toBe(10);
    await running;
  });
});

test("keys and a killed client's lease expire, and a live holder's lease does not", async () => {
  await simulate({}, async (cluster) => {
    const [kv, doomed] = [await Kv.open(cluster), await Kv.open(cluster.addClient('doomed'))];
    await kv.put('live', 1, { lease: await kv.lease({ ttlMs: 5_000 }) });
    await doomed.put('dead', 1, { lease: await doomed.lease({ ttlMs: 30_000 }) });
    await kv.put('hour', 1, { ttlMs: hourMs });
    await kv.put('later', 1, { ttlMs: dayMs + 10_000 });
    await cluster.faults.kill('doomed');
    await cluster.skip(dayMs);
    const found = await Promise.all(['live', 'dead', 'hour', 'later'].map((key) => kv.get(key)));
    expect(found.map((entry) => entry !== undefined)).toEqual([true, false, false, true]);
  });
});

test('a timer that fails gives its warning', async () => {
  const warnings = await simulate({}, async (cluster) => {
    await (await DurableActors.open(cluster, 'signup', signup)).at('ada').start('broken');
    await cluster.skip(dayMs);
  });
  expect(warnings).toEqual([expect.stringMatching(/timer "broken".*a bug of the app/s)]);
});

test('mistakes are named', async () => {
  await simulate({}, async (cluster) => {
    for (const wrong of [-1, Number.NaN, Number.POSITIVE_INFINITY])
      await expect(cluster.skip(wrong)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    const first = cluster.skip(dayMs);
    await expect(cluster.skip(dayMs)).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
    await first;
  });
  await expect(simulate({ virtualMsMax: 1_000 }, (cluster) => cluster.sleep(dayMs))).rejects.toThrow(
    'virtualMsMax',
  );
});

test('a simulation without the state machines of the services says how to add them', async () => {
  const run = simulateCluster({ seed: 1, faults: false, stateMachines: { signup } }, (cluster) =>
    Jobs.open(cluster, { threads: false }),
  );
  await expect(run).rejects.toThrow('add ...serviceStateMachines from quorate/services to stateMachines');
});

test('a delay or Unix seconds in place of a time are rejected, but 0 means at once', async () => {
  const alarm = defineDurableActor({
    state: { rings: 0 },
    methods: { set: ({ setTimer }, atMs: number) => setTimer('ring', atMs) },
    timers: { ring: ({ state }) => void state.rings++ },
  });
  const stateMachines = { ...serviceStateMachines, alarm };
  const warnings = await simulate({ stateMachines }, async (cluster) => {
    const alarms = await DurableActors.open(cluster, 'alarm', alarm, patient);
    const ada = alarms.at('ada', patient);
    await expect(ada.set(86_400_000)).rejects.toThrow('for a delay, pass nowMs + 86400000');
    await expect(ada.set(1_800_000_000)).rejects.toThrow('Math.max(nowMs, atMs)');
    expect(await alarms.get('ada')).toBeUndefined();
    await ada.set(0);
    await cluster.sleep(5_000);
    expect(await alarms.get('ada')).toEqual({ rings: 1 });
  });
  expect(warnings).toEqual([]);
});
