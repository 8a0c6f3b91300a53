// @module-tag slow
/** Random seeds of `sim --lifecycle` find the planted bugs. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { prepare, putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { scheduleOf } from '../../src/sim/lifecycle/schedule.ts';
import { type PlantedBug, plantedBugs } from './planted-bugs.ts';

prepare(plantedBugs.flatMap(({ removals }) => removals));
const { simulateLifecycle } = await import('../../src/sim/lifecycle/simulate-lifecycle.ts');

const seedsFile = new URL('planted-seeds.json', import.meta.url);
const seeds: Record<string, number> = JSON.parse(readFileSync(seedsFile, 'utf8'));
const isSearching = process.env['QUORATE_FIND_SEEDS'] === '1';
const seedMax = 300;
const advice = isSearching
  ? `no seed up to ${seedMax} finds the bug`
  : 'its seed no longer finds the bug. Run: QUORATE_FIND_SEEDS=1 npx vitest run sim/planted-bugs';

/** A search begins at the stored seed and wraps around, because the seeds below it have missed the bug before. */
function candidatesOf(planted: PlantedBug): number[] {
  const first = seeds[planted.bug] ?? 1;
  const length = isSearching ? seedMax : 1;
  return Array.from({ length }, (_, at) => ((first + at - 1) % seedMax) + 1).filter((seed) =>
    (['way', 'drill', 'lastingFault', 'hasCatalog'] as const).every(
      (key) => planted[key] === undefined || planted[key] === scheduleOf(seed)[key],
    ),
  );
}

function simulate({ drill, lastingFault }: PlantedBug, seed: number) {
  return simulateLifecycle({ seed, proceduresOnly: drill === undefined && lastingFault === undefined });
}

async function seedThatFinds(planted: PlantedBug): Promise<number> {
  try {
    await takeOut(planted.removals);
    for (const seed of candidatesOf(planted)) {
      const { violation = 'no violation' } = await simulate(planted, seed);
      const isFound = planted.red.test(violation);
      if (isSearching || !isFound) process.stdout.write(`${planted.bug}, seed ${seed}: ${violation}\n`);
      if (isFound) return seed;
    }
    throw new Error(advice);
  } finally {
    putAllBack();
  }
}

for (const planted of plantedBugs)
  test(`a seed fails only if ${planted.bug}`, isSearching ? { timeout: 0 } : {}, async () => {
    const seed = await seedThatFinds(planted);
    const { violation, story } = await simulate(planted, seed);
    expect(violation, `seed ${seed} fails without the bug too:\n${story.join('\n')}`).toBeUndefined();
    seeds[planted.bug] = seed;
    if (isSearching) writeFileSync(seedsFile, `${JSON.stringify(seeds, null, 2)}\n`);
  });
