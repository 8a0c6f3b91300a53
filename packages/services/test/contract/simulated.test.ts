// @module-tag slow
/** The contract in simulation. `SEEDS=1-100` in the environment runs these seeds, and `SEEDS=7` that one. */
import { algorithms } from '@quorate/consensus';
import { describe, test } from 'vitest';
import { contract } from './contract.ts';
import { runInSimulation } from './in-simulation.ts';
import { range } from './steps.ts';

/** By default each test has one seed, and each another, so that together they meet many circumstances. */
function seedsOf(place: number): number[] {
  const [first = place, last = first] = process.env['SEEDS']?.split('-').map(Number) ?? [];
  return range(last - first + 1).map((at) => first + at);
}

describe.each(algorithms)('%s', (algorithm) => {
  for (const [place, one] of contract.entries())
    test.each(seedsOf(place))(`${one.name}, seed %i`, (seed) => runInSimulation(one, algorithm, seed));
});
