/** Without faults, `cluster.skip` simulates little time at each stop, and must still miss nothing. */
import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { DurableActors, defineDurableActor, serviceStateMachines } from '../../services/src/index.ts';
import { simulateCluster, type WorkloadCluster } from '../src/index.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

const alarm = defineDurableActor({
  state: { rangAtMs: [] as number[] },
  timers: { ring: ({ state, nowMs }) => void state.rangAtMs.push(nowMs) },
  methods: { set: ({ setTimer }, atMs: number) => void setTimer('ring', atMs) },
});

/** A command sets a deadline in lease time, and the query tells whether that is still ahead. */
const hold = defineStateMachine<number, null, boolean>({ version: 1 }, () => {
  let untilMs = Number.POSITIVE_INFINITY;
  return {
    apply(forMs, { leaseTimeMs }) {
      untilMs = leaseTimeMs + forMs;
      return true;
    },
    query: () => Number.isFinite(untilMs),
    wakeAtMs: () => untilMs,
    wake() {
      untilMs = Number.POSITIVE_INFINITY;
    },
    snapshot: () => untilMs,
    restore(saved) {
      untilMs = Number(saved);
    },
  };
});

const calm = { seed: 1, faults: false, nodes: 1, stateMachines: { ...serviceStateMachines, alarm } } as const;

/** @returns the time that was simulated */
async function skip(cluster: Pick<WorkloadCluster, 'clock' | 'skip'>, durationMs: number): Promise<number> {
  const { clock } = cluster;
  const [nowMs, wallMs] = [clock.nowMs(), clock.wallMs()];
  await cluster.skip(durationMs);
  expect(clock.wallMs() - wallMs - durationMs).toBeGreaterThanOrEqual(2_000);
  expect(clock.wallMs() - wallMs - durationMs).toBeLessThanOrEqual(5_250);
  return clock.nowMs() - nowMs;
}

test.each([1, 3])('on %i nodes, timers fire on time, and a stop takes about half a second', async (nodes) => {
  await simulateCluster({ ...calm, nodes }, async (cluster) => {
    const alarms = await DurableActors.open(cluster, 'alarm', alarm);
    const times = Array.from({ length: 24 }, (_, hour) => cluster.clock.wallMs() + (hour + 1) * hourMs);
    await Promise.all(times.map((atMs) => alarms.at(`${atMs}`).set(atMs)));
    expect(await skip(cluster, dayMs)).toBeLessThan(600 * times.length);
    for (const atMs of times) {
      const rangAtMs = (await alarms.get(`${atMs}`))?.rangAtMs ?? [];
      expect(rangAtMs.map((ms) => ms >= atMs && ms < atMs + (nodes === 1 ? 50 : 1_000))).toEqual([true]);
    }
  });
});

const waits: Record<string, (cluster: WorkloadCluster) => Promise<void>> = {
  'a pause of the client': ({ clock }) => new Promise((resolve) => clock.after(900, resolve)),
  'several short sleeps': async (cluster) => {
    for (let count = 0; count < 8; count++) await cluster.sleep(100);
  },
};
test.each(Object.entries(waits))('work that follows %s precedes the jump', async (_, wait) => {
  await simulateCluster(calm, async (cluster) => {
    const beganMs = cluster.clock.wallMs();
    const endedMs = wait(cluster).then(() => cluster.clock.wallMs());
    await skip(cluster, dayMs);
    expect((await endedMs) - beganMs).toBeLessThan(1_000);
  });
});

test('a short skip, and any after a fault, simulates its overrun', async () => {
  await simulateCluster({ ...calm, nodes: 3 }, async (cluster) => {
    expect(await skip(cluster, dayMs)).toBeLessThan(1_000);
    expect(await skip(cluster, 1_000)).toBeGreaterThan(2_000);
    await cluster.faults.kill(cluster.addClient('other').name);
    expect(await skip(cluster, dayMs)).toBeGreaterThanOrEqual(3_000);
  });
});

test('a skip waits for a deadline in lease time only if it is within a minute', async () => {
  await simulateCluster({ ...calm, stateMachine: hold }, async (cluster) => {
    await cluster.propose(5_000);
    await skip(cluster, dayMs);
    expect(await cluster.query(null)).toBe(false);
    await cluster.propose(hourMs);
    expect(await skip(cluster, dayMs)).toBeLessThan(1_000);
  });
});
