// @module-tag slow
/** Random seeds notice each guard that is taken out of a protocol, within few of them. */
import { expect, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../../core/test/ci-sample.ts';
import { type PlantedBug, plantedBugs } from '../../src/seeds/planted-bugs.ts';
import { simulate } from '../../src/seeds/simulate.ts';

const seedsMaxDefault = 60;
/** Only three seeds of a hundred have the situation in which a lease that is too long, or a late vote, does harm. */
const seedsMaxOf: Partial<Record<PlantedBug, number>> = { 'endless-lease': 100, 'count-late-votes': 130 };

/**
 * The seed with which the search begins: one that noticed the bug when this was written. That saves time until a change
 * of the simulation gives the seeds other runs.
 */
const searchFrom: Readonly<Record<PlantedBug, Readonly<Record<'raft' | 'multi-paxos', number>>>> = {
  'reply-before-persist': { raft: 1, 'multi-paxos': 1 },
  'count-votes-twice': { raft: 1, 'multi-paxos': 3 },
  'forget-promises': { raft: 1, 'multi-paxos': 1 },
  'read-without-quorum': { raft: 19, 'multi-paxos': 17 },
  'serve-reads-early': { raft: 1, 'multi-paxos': 1 },
  'endless-lease': { raft: 22, 'multi-paxos': 69 },
  'count-late-votes': { raft: 34, 'multi-paxos': 32 },
  'elect-without-history': { raft: 7, 'multi-paxos': 7 },
  'acknowledge-last-index': { raft: 1, 'multi-paxos': 1 },
};

async function firstViolation(
  run: { readonly algorithm: string; readonly plantedBug: string },
  { from, seedsMax }: { readonly from: number; readonly seedsMax: number },
): Promise<string | undefined> {
  for (let tried = 0; tried < seedsMax; tried++) {
    const seed = 1 + ((from - 1 + tried) % seedsMax);
    const { violation } = await simulate({ ...run, seed, operations: 300 });
    if (violation !== undefined) return violation;
  }
  return undefined;
}

for (const plantedBug of thirdInCi(Object.keys(plantedBugs) as PlantedBug[])) {
  const seedsMax = seedsMaxOf[plantedBug] ?? seedsMaxDefault;
  test.each(oneInCi(['raft', 'multi-paxos'] as const))(
    `%s with ${plantedBug} is noticed within ${seedsMax} seeds`,
    async (algorithm) => {
      expect(
        await firstViolation(
          { algorithm, plantedBug },
          { from: searchFrom[plantedBug][algorithm], seedsMax },
        ),
      ).toBeDefined();
    },
  );
}
