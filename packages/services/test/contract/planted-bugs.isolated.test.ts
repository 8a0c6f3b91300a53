// @module-tag slow
/** Each test of the contract goes red under its planted bug, and for the expected reason. */
import { algorithms } from '@quorate/consensus/algorithm';
import { expect, test } from 'vitest';
import { thirdInCi } from '../../../core/test/ci-sample.ts';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { contract } from './contract.ts';
import { runInSimulation } from './in-simulation.ts';
import { plantedBugs } from './planted-bugs.ts';
import type { PlantedBug } from './planting.ts';
import type { TestCluster } from './test-cluster.ts';

/** Most bugs show in the first seed; some need a race, or clocks that drift apart. */
const seedsMax = 12;
/** The search for these bugs begins with a seed that showed them when this was written. */
const searchFrom: Readonly<Record<string, number>> = {
  'reads ignore locks': 9,
  'the holder allows for no drift of clocks': 5,
  'a put that has waited is as young as a new one': 2,
};

async function runUntilRed({ test: tested, bug, plant }: PlantedBug, algorithm: string): Promise<void> {
  let cluster: TestCluster;
  const run = (given: TestCluster): Promise<void> => {
    cluster = given;
    return tested.run(given);
  };
  for (let tried = 0; tried < seedsMax; tried++) {
    const seed = 1 + (((searchFrom[bug] ?? 1) - 1 + tried) % seedsMax);
    await takeOut(plant(() => cluster));
    await runInSimulation({ ...tested, run }, algorithm, seed).finally(putAllBack);
    process.stdout.write(`seed ${seed} does not show that ${bug}\n`);
  }
}

test('every test of the contract has a planted bug', () => {
  expect(new Set(plantedBugs.map((planted) => planted.test))).toEqual(new Set(contract));
});

// The bugs lie above the protocols, so these take turns.
for (const [at, planted] of thirdInCi([...plantedBugs.entries()])) {
  const algorithm = algorithms[at % algorithms.length] as string;
  test(`${algorithm}: red when ${planted.bug}`, () =>
    expect(runUntilRed(planted, algorithm)).rejects.toThrow(planted.red));
}
