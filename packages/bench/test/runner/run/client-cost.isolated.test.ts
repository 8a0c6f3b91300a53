// @module-tag slow
// @module-tag nightly
/** The bench must not measure itself: its client costs hardly more than a loop that does nothing but call. */
import { assert, expect, test } from 'vitest';
import { planRuns, type RunPlan, settingsOf } from '../../../src/runner/run/plan.ts';
import { clientMicroseconds, recordingMicroseconds } from '../../../src/runner/run/recording-cost.ts';
import { workloadNamed } from '../../../src/workloads/kinds.ts';
import { instantAnswers } from '../../../src/workloads/stand-in.ts';
import { registerOptions } from './register-options.ts';

const load = { operations: 50_000, clients: 1_024 };

const plan = planRuns({
  ...registerOptions,
  storage: 'memory',
  reads: 0,
  verify: false,
  clients: [load.clients],
})[0] as RunPlan;

async function bareMicroseconds(): Promise<number> {
  const answer = instantAnswers();
  let left = load.operations;
  const client = async (): Promise<void> => {
    while (left-- > 0) await answer(true);
  };
  const before = process.cpuUsage();
  await Promise.all(Array.from({ length: load.clients }, client));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / load.operations;
}

test.each(['register', 'kv'])(
  'an unrecorded %s write costs the client little more than a bare call',
  async (name) => {
    const standIn = await workloadNamed(name).onStandIn?.(settingsOf(plan));
    assert(standIn !== undefined);
    const bare: number[] = [];
    const bench: number[] = [];
    // Other work of the machine can only make a round dearer, so the cheapest ones are compared.
    for (let round = 0; round < 12; round++) {
      bare.push(await bareMicroseconds());
      bench.push(await clientMicroseconds(standIn.operations, load));
    }
    expect(Math.min(...bench)).toBeLessThan(3 * Math.min(...bare));
  },
);

test('what a history costs is a figure, with reads and without', async () => {
  for (const reads of [0, 0.5]) {
    const microseconds = await recordingMicroseconds({ ...plan, reads });
    expect(microseconds).toBeGreaterThan(0);
  }
});
