// @module-tag slow
// @module-tag nightly
/** Competing candidates, over many seeds: nearly always there is a leader within a few election timeouts. */
import type { NodeId } from '@quorate/core';
import { afterEach, expect, test } from 'vitest';
import { plantedGuards } from './guards/planted-guards.ts';
import { prepare, putAllBack, takeOut } from './guards/take-out.ts';

const guards = plantedGuards.filter(({ scenario }) => scenario === '17-duelling-candidates');
prepare(guards.flatMap(({ removals }) => removals));
const { ScenarioRunner } = await import('../src/scenario/scenario-runner.ts');

afterEach(putAllBack);

const members = ['a', 'b', 'c', 'd', 'e'] as NodeId[];
/** In the longest election timeouts. */
const bound = 5;

/**
 * Everybody stands at the same moment, and messages take longer than the moments lie apart at which the nodes miss
 * their leader. With odd seeds half of all messages are lost; with the others none is, so that chance breaks no tie.
 */
async function hasLeaderInTime(algorithm: string, seed: number): Promise<boolean> {
  const runner = new ScenarioRunner(algorithm, {});
  runner.settings.seed = seed;
  const [, electionTimeoutMs] = runner.settings.tuning.electionTimeoutMs;
  await runner.build(members);
  runner.setNetworkConditions({ dropRate: seed % 2 === 1 ? 0.5 : 0, delayMs: [20, 25] });
  for (const member of members) runner.still.add(member);
  await runner.run(electionTimeoutMs);
  runner.still.clear();
  const endMs = runner.time.nowMs + bound * electionTimeoutMs;
  const leads = (): boolean => runner.cluster.leader() !== undefined;
  await runner.until(() => leads() || runner.time.nowMs > endMs, 60_000, 'the bound is reached');
  return leads();
}

async function shareWithLeader(algorithm: string, seeds: number): Promise<number> {
  let inTime = 0;
  for (let seed = 1; seed <= seeds; seed++) if (await hasLeaderInTime(algorithm, seed)) inTime += 1;
  return inTime / seeds;
}

const protocols = ['raft', 'multi-paxos'] as const;

test.each(protocols)('scenario 17: of 100 seeds 99 % have a leader in time, under %s', async (algorithm) => {
  expect(await shareWithLeader(algorithm, 100)).toBeGreaterThanOrEqual(0.99);
});

test.each(protocols)('scenario 17: without its guards fewer have, under %s', async (algorithm) => {
  await takeOut(
    guards.filter((one) => one.protocols.includes(algorithm)).flatMap(({ removals }) => removals),
  );
  expect(await shareWithLeader(algorithm, 8)).toBeLessThan(0.6);
});
