// @module-tag slow
/**
 * The simulator: equal seeds give equal runs, and correct protocols pass.
 *
 * These are a few seeds only; `quorate-bench sim --seeds N` runs more.
 */
import { describe, expect, test } from 'vitest';
import { isTurnOf } from '../../../core/test/ci-sample.ts';
import { strikeKinds } from '../../src/cluster/fault-plan.ts';
import { type SimulationResult, simulate } from '../../src/seeds/simulate.ts';

const algorithms = ['raft', 'multi-paxos'] as const;

function add(sum: Record<string, number>, counts: object): void {
  for (const [kind, count] of Object.entries(counts)) sum[kind] = (sum[kind] ?? 0) + Number(count);
}

describe.each(algorithms)('%s', (algorithm) => {
  test('the same seed twice gives the same trace, byte for byte', async () => {
    const [once, again] = [await run(), await run()];
    function run(): Promise<SimulationResult> {
      return simulate({ algorithm, seed: 7, operations: 400, keepTrace: true });
    }
    expect(once.trace.length).toBeGreaterThan(100_000);
    expect(again.trace === once.trace).toBe(true);
    expect(again).toEqual(once);
  });

  test.runIf(isTurnOf(1))('another seed gives another trace', async () => {
    const [one, other] = await Promise.all(
      [8, 9].map((seed) => simulate({ algorithm, seed, operations: 100 })),
    );
    expect(one?.traceChecksum).not.toBe(other?.traceChecksum);
  });

  test('holds over seeds with strikes of every kind, while members come and go and the algorithm is swapped', async () => {
    const faults: Record<string, number> = {};
    const strikes: Record<string, number> = {};
    const orders: Record<string, number> = {};
    const seldom = ['unknown', 'rotted', 'refusedAsRotten', 'flexible'];
    const missing = (): string[] => [
      ...Object.keys(faults).filter((kind) => faults[kind] === 0),
      ...strikeKinds.filter((kind) => strikes[kind] === 0),
      ...Object.keys(orders).filter((order) => orders[order] === 0 && !seldom.includes(order)),
    ];
    // Half of the seeds have an operator, and a client that hears no news makes hardly any orders.
    const hasFewOrders = (): boolean => (orders['made'] ?? 0) <= 20;
    for (let seed = 1; seed <= 25 && (hasFewOrders() || missing().length > 0); seed++) {
      const result = await simulate({ algorithm, seed, operations: 300 });
      expect({ seed, violation: result.violation }).toEqual({ seed, violation: undefined });
      expect(result.acknowledged).toBeGreaterThanOrEqual(300);
      expect(result.leaderChanges).toBeGreaterThanOrEqual(result.nodes < 3 ? 0 : 1);
      add(faults, result.faults);
      add(strikes, result.strikes);
      add(orders, result.orders);
    }
    expect(missing()).toEqual([]);
    expect(hasFewOrders()).toBe(false);
  });

  test('a thousand commands outstanding, answers lost, leaders struck: each is applied once', async () => {
    const result = await simulate({
      algorithm,
      seed: 1,
      nodes: 3,
      outstanding: 1_000,
      answersDropRate: 0.3,
      operations: 5_000,
      calm: ['speed', 'limits'],
    });
    expect(result.violation).toBeUndefined();
    expect(result.acknowledged).toBeGreaterThanOrEqual(5_000);
  });

  test.runIf(isTurnOf(0))(
    'a part of a plan can be repeated, and what is not chosen does not strike',
    async () => {
      const whole = await simulate({ algorithm, seed: 4, operations: 50 });
      expect(whole.planned).toBeGreaterThan(2);
      const part = await simulate({
        algorithm,
        seed: 4,
        operations: 50,
        leaderChanges: 0,
        nodes: 3,
        strikes: [0, 2],
        calm: ['weather', 'clocks', 'speed', 'limits', 'groups'],
      });
      expect(part.violation).toBeUndefined();
      expect(part.nodes).toBe(3);
      expect(part.planned).toBe(whole.planned);
      const struck = Object.values(part.strikes).reduce((sum, count) => sum + count, 0);
      expect(struck).toBeGreaterThanOrEqual(2);
      expect(struck).toBeLessThan(Object.values(whole.strikes).reduce((sum, count) => sum + count, 0));
      expect(part.faults).toMatchObject({ dropped: 0, duplicated: 0, reordered: 0 });
    },
  );
});

test('a bug that nobody planted is refused by name', async () => {
  const { violation } = await simulate({ algorithm: 'raft', seed: 1, plantedBug: 'no-such-bug' });
  expect(violation).toContain('reply-before-persist, count-votes-twice');
});

test.each([
  [{ nodes: 8 }, 'nodes'],
  [{ strikes: [10_000] }, 'strikes'],
  [{ calm: ['everything'] }, 'weather, clocks, speed, limits'],
])('what no plan has is refused: %j', async (options, named) => {
  await expect(simulate({ algorithm: 'raft', seed: 1, ...options })).rejects.toThrow(named);
});

test('seed 2356: a crash that was taken back in the last moment does not happen', async () => {
  const options = { algorithm: 'multi-paxos', seed: 2_356, operations: 1 };
  expect((await simulate(options)).violation).toBeUndefined();
});

test('groups that a failed order has left with different algorithms come together again', async () => {
  const { violation } = await simulate({ algorithm: 'multi-paxos', seed: 20280881, operations: 300 });
  expect(violation).toBeUndefined();
});
