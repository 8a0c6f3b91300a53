// @module-tag slow
/** What an instance costs while it loads, idles, and takes single calls, on both stores. */
import { defineStateMachine } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import type { SimulatedInstance } from '../instances/instance.ts';
import { type InstancesRun, simulateInstances } from '../instances/simulate-instances.ts';
import { failureOf, type Ledger, ledger, patient, write } from './ledger.ts';

/** A counter without a digest, whose commands each take this long. */
function counterIn(run: () => Pick<InstancesRun, 'spend'>, commandMs: number) {
  return defineStateMachine({ version: 1 }, () => {
    let count = 0;
    return {
      apply() {
        run().spend(commandMs);
        return ++count;
      },
      query: () => count,
      snapshot: () => ({ count }),
      restore(saved) {
        ({ count } = saved as { count: number });
      },
    };
  });
}

/** @returns the function that gives the number of reads and writes that instances have asked the store for */
function countRequests({ etcd, postgres }: InstancesRun<Ledger>): () => number {
  let count = 0;
  for (const data of [etcd.data, postgres.data.keys]) {
    const transact = data.transact.bind(data);
    data.transact = (...given) => {
      count += 1;
      return transact(...given);
    };
  }
  return () => count;
}

describe.each(['etcd', 'postgres'] as const)('on %s', (engine) => {
  const options = { seed: 1, engine, stateMachine: ledger, drifts: false };
  const open = (instance: SimulatedInstance<Ledger>, more = {}) =>
    instance.openGroup('orders', { stateMachine: 'counter', ...more });

  test('opening waits for a group that is loading, and errors, health and readiness say how far it is', () =>
    simulateInstances(options, async (run) => {
      const first = await open(await run.start({ stateMachines: { counter: counterIn(() => run, 0) } }));
      for (let made = 0; made < 300; made++) await first.propose(null);
      const slow = await run.start({ stateMachines: { counter: counterIn(() => run, 40) } });
      const opening = open(slow);
      const loading = 'local is loading group orders \\(\\d+ of 30\\d records applied\\)';
      expect(await failureOf(open(slow, { timeoutMs: 3_000 }))).toMatch(
        new RegExp(`^ERR_NO_QUORUM: group orders was not loaded .*startTimeoutMs: ${loading}`),
      );
      expect(await slow.cluster.health()).toMatchObject({
        status: 'degraded',
        problems: expect.arrayContaining([expect.stringMatching(loading)]),
      });
      expect(await failureOf(slow.cluster.ready({ timeoutMs: 2_000 }))).toMatch(new RegExp(loading));
      expect(await (await opening).query(null)).toBe(300);
      expect(await slow.cluster.health()).toMatchObject({ status: 'ok' });
    }));

  test('an idle instance with 30 groups asks no more than one without', () =>
    simulateInstances({ ...options, stateMachines: { ledger } }, async (run) => {
      const [instance, requests] = [await run.start(), countRequests(run)];
      const whileIdle = async (): Promise<number> => {
        await run.sleep(5_000);
        const before = requests();
        await run.sleep(10_000);
        return requests() - before;
      };
      const alone = await whileIdle();
      for (let group = 0; group < 30; group++)
        await instance.openGroup(`g${group}`, { stateMachine: 'ledger' });
      expect(alone).toBeGreaterThan(0);
      expect(await whileIdle()).toBeLessThanOrEqual(alone + 1);
    }));

  test('an idle instance has the write of another within about 100 ms', () =>
    simulateInstances(options, async (run) => {
      const idle = await run.start();
      await run.sleep(5_000);
      const writer = await run.start();
      for (let round = 1; round <= 10; round++) {
        await run.sleep(1_037);
        await write(writer, `r${round}-`, 1);
        await run.sleep(130);
        expect(idle.replicas.get(0)?.state.position).toBe(round);
      }
    }));

  test('calls that arrive singly share entries, and a lone call does not wait', () =>
    simulateInstances(options, async (run) => {
      const instance = await run.start();
      await write(instance, 'first', 1);
      const beganAtMs = run.time.nowMs;
      await write(instance, 'lone', 10);
      expect(run.time.nowMs - beganAtMs).toBeLessThan(200);
      const entries = (): number => instance.replicas.get(0)?.state.appliedIndex ?? 0;
      const [before, calls] = [entries(), [] as Promise<unknown>[]];
      for (let made = 0; made < 200; made++) {
        calls.push(instance.group.propose(`single${made}`));
        await run.sleep(0.25);
      }
      await Promise.all(calls);
      expect(entries() - before).toBeLessThan(25);
    }));

  test('an instance gives up verifying its snapshots rather than fall behind a busy one', () =>
    simulateInstances(options, async (run) => {
      const busy = await open(await run.start({ stateMachines: { counter: counterIn(() => run, 0) } }));
      const other = await run.start({ stateMachines: { counter: counterIn(() => run, 30) } });
      const group = await open(other);
      const trials = [...other.replicas.values()].at(-1)?.state.trials;
      // The writer of the last record begins the comparison.
      while (trials?.isComparing === false) await group.propose(null, patient);
      // The other instance can keep this pace unless it applies each command twice.
      for (let made = 0; made < 250; made++) await Promise.all([busy.propose(null), run.sleep(40)]);
      const beganAtMs = run.time.nowMs;
      await group.propose(null, patient);
      expect(run.time.nowMs - beganAtMs).toBeLessThan(2_000);
      expect(trials?.isTrusted).toBe(false);
    }));
});
