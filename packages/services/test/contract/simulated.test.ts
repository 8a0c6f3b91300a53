// @module-tag slow
/** The contract in simulation. `SEEDS=1-100` in the environment runs these seeds, and `SEEDS=7` that one. */
import { algorithms } from '@quorate/consensus';
import { describe, test } from 'vitest';
import { contract } from './contract.ts';
import { runInSimulation } from './in-simulation.ts';
import { seedsOf } from './steps.ts';

describe.each(algorithms)('%s', (algorithm) => {
  for (const [place, one] of contract.entries())
    test.each(seedsOf(place))(`${one.name}, seed %i`, (seed) => runInSimulation(one, algorithm, seed));
});
