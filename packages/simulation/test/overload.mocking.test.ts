/**
 * Slow commands cost no leadership, and a leader admits only what it can apply soon.
 * @module-tag slow
 */
import { defineStateMachine } from '@quorate/consensus';
import { renewsLeaseKey } from '@quorate/consensus/state/machine-extensions';
import { type CodedError, invariant } from '@quorate/core';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { isSpareInstance } from '../src/cluster/spare-instance.ts';
import { World } from '../src/world/world.ts';
import { ways } from './ways.ts';

// The trial of a snapshot runs each command twice for a while, which would change the capacity within a test.
vi.mock('../../consensus/src/state/replay-time.ts', async (original) => ({
  ...(await original<object>()),
  isDueByTime: () => false,
}));

const patient = { timeoutMs: 120_000 };
const times = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));
const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    ({ code }: CodedError) => code,
  );

/** A command is the time that it takes, or has it as `ms`, and its result is the number of commands so far. */
async function start(way: string) {
  const world = new World({ seed: 1 });
  onTestFinished(() => world.end());
  const stateMachine = new URL('simulated:slow');
  const slow = defineStateMachine({ version: 1 }, () => {
    let count = 0;
    // Like the trial, the rehearsal would change the capacity within a test.
    const isTimed = !isSpareInstance();
    return {
      [renewsLeaseKey]: (command: unknown) => command === 'renew',
      apply(command) {
        const { ms = command } = Object(command);
        if (typeof ms !== 'number') return null;
        if (isTimed) world.spend(ms);
        return ++count;
      },
      query(ms) {
        if (typeof ms === 'number') world.spend(ms);
        return count;
      },
      snapshot: () => count,
      restore(saved) {
        count = Number(saved);
      },
    };
  });
  const starts = ways[way]?.map(([name, options]) =>
    world
      .machine(name)
      .spawn({ modules: { [stateMachine.href]: slow } })
      .start({ ...options, stateMachine, stateMachines: { slow: stateMachine } }),
  );
  const clusters = await world.complete('the start', Promise.all(starts ?? []));
  const cluster = clusters.at(-1);
  invariant(cluster !== undefined, 'each way has a process');
  await world.runFor(3_000);
  const elections: unknown[] = [];
  cluster.on('leader', (leader) => elections.push(leader));
  const timed = async (call: Promise<unknown>): Promise<number> => {
    const beganMs = world.time.nowMs;
    await world.complete('a call', call);
    return world.time.nowMs - beganMs;
  };
  return { world, cluster, clusters, elections, timed };
}

describe.each(oneInCi(Object.keys(ways), 2))('%s', (way) => {
  test('a first bulk load succeeds in order and at full speed, while others are served', async () => {
    const { world, cluster, elections, timed } = await start(way);
    const beganMs = world.time.nowMs;
    const load = Promise.all(times(2_000, () => cluster.propose(5, patient)));
    await world.runFor(1_000);
    expect(await timed(cluster.query(null))).toBeLessThan(1_000);
    expect(await timed(cluster.session().propose('quick'))).toBeLessThan(1_500);
    expect(await world.complete('the load', load)).toEqual(times(2_000, (at) => at + 1));
    expect(world.time.nowMs - beganMs).toBeLessThan(12_000);
    expect(elections).toEqual([]);
  });

  test.each([
    ['op', (name: string) => ({ op: name })],
    ['SQL text', (name: string, at: number) => ({ op: 'write', statements: [[`${name} t set n = ${at}`]] })],
  ])('a burst with another %s does not inherit the speed of the one before', async (_, kindOf) => {
    const { world, cluster, timed } = await start(way);
    const burst = (name: string, ms: number) =>
      Promise.all(times(1_500, (at) => cluster.propose({ ...kindOf(name, at), ms }, patient)));
    expect(await timed(burst('quick', 0))).toBeLessThan(500);
    const [, slow] = [burst('quick', 0), burst('slow', 5)];
    await world.runFor(500);
    expect(await timed(cluster.query(null))).toBeLessThan(1_000);
    expect(await world.complete('the burst', slow)).toEqual(times(1_500, (at) => 3_001 + at));
  });

  test('three times the capacity keeps the machine busy with calls that succeed', async () => {
    const { world, cluster, timed } = await start(way);
    const calls: Promise<string>[] = [];
    for (let step = 0; step < 500; step++) {
      calls.push(...times(3, () => codeOf(cluster.propose(20, { timeoutMs: 3_000 }))));
      await world.runFor(20);
    }
    const codes = await world.complete('the calls', Promise.all(calls));
    expect(new Set(codes)).toEqual(new Set(['ok', 'ERR_OVERLOADED']));
    const applied = cluster.query(null);
    expect(await timed(applied)).toBeLessThan(200);
    expect(await applied).toBe(codes.filter((code) => code === 'ok').length);
    expect(await applied).toBeGreaterThan(500);
  });

  test('a first burst from many sessions leaves no backlog, and renewals pass it', async () => {
    const { world, cluster, clusters, elections, timed } = await start(way);
    const sessions = times(300, (at) => (clusters[at % clusters.length] ?? cluster).session());
    await timed(Promise.all([cluster, ...sessions].map((session) => session.propose('quick'))));
    await world.runFor(5_000);
    const calls = Promise.all(sessions.flatMap((session) => times(4, () => codeOf(session.propose(20)))));
    for (let renewal = 0; renewal < 2; renewal++) {
      await world.runFor(500);
      expect(await timed(cluster.propose('renew'))).toBeLessThan(900 * clusters.length + 200);
    }
    expect(await world.complete('the calls', calls)).toContain('ERR_OVERLOADED');
    expect(await timed(cluster.query(null))).toBeLessThan(2_500);
    expect(elections).toEqual([]);
  });

  test('slow commands in many groups cost no leadership', async () => {
    const { world, cluster, elections, timed } = await start(way);
    const opened = times(24, (at) => cluster.openGroup(`g${at}`, { stateMachine: 'slow' }));
    const groups = await world.complete('the groups', Promise.all(opened));
    await timed(Promise.all(groups.map((group) => group.propose('quick'))));
    elections.length = 0;
    const load = Promise.all(groups.map((group) => Promise.all(times(5, () => group.propose(30, patient)))));
    expect(await timed(load)).toBeLessThan(5_000);
    expect(await load).toEqual(times(24, () => [1, 2, 3, 4, 5]));
    expect(elections).toEqual([]);
  });

  test('many slow queries cost no leadership, and let a command pass', async () => {
    const { world, cluster, elections, timed } = await start(way);
    await timed(cluster.propose(0));
    const queries = Promise.all(times(400, () => cluster.query(5)));
    await world.runFor(50);
    await timed(Promise.all([queries, cluster.propose(0)]));
    expect(new Set(await queries)).toEqual(new Set([1, 2]));
    expect(elections).toEqual([]);
  });

  test('a long entry costs no leadership, and the health and errors name it', async () => {
    const { world, cluster, elections, timed } = await start(way);
    // The quick commands make the leader underestimate the next batch.
    await timed(Promise.all(times(1_000, () => cluster.propose(0))));
    const entry = Promise.all(times(600, () => cluster.propose(20, patient)));
    await world.runFor(1_500);
    const message = expect.stringMatching(/because \S+ has not finished applying entry \d+/);
    const failed = Promise.allSettled([cluster.query(null), cluster.propose(0)]);
    expect(await world.complete('the calls', failed)).toMatchObject([
      { reason: { code: 'ERR_NO_QUORUM', message } },
      { reason: { code: 'ERR_OVERLOADED', message } },
    ]);
    const health = await world.complete('the health', cluster.health());
    expect(health.status).toBe('unavailable');
    expect(health.problems.join()).not.toContain('no leader');
    expect(health.problems.join()).toMatch(/has not finished applying entry \d+ of/);
    await timed(entry);
    await world.runFor(1_000);
    expect((await world.complete('the health', cluster.health())).problems).toEqual([]);
    expect(elections).toEqual([]);
  });
});
