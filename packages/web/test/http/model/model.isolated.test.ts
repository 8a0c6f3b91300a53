// @module-tag slow
/**
 * The real handler and the real client on a simulated cluster, in virtual time. Users log in and out while their tabs
 * call and watch, answers get lost, instances restart, and runs are removed and started again by another owner.
 * `SEEDS=1-100` in the environment runs these seeds.
 */
import { connect } from '@quorate/web/browser';
import { expose } from '@quorate/web/http';
import { expect, test } from 'vitest';
import { oneInCi } from '../../../../core/test/ci-sample.ts';
import { range, seedsOf } from '../../../../services/test/contract/steps.ts';
import { layerWith, plantedBugs } from './planted-bugs.ts';
import { play } from './play.ts';

const layer = { expose, connect };
const seeds = process.env['SEEDS']
  ? seedsOf(0)
  : oneInCi(range(6).map((at) => range(4).map((seed) => 4 * at + seed + 1))).flat();

test.each(seeds)('what belongs to one user stays with that user, seed %i', async (seed) => {
  const { violations, submissions } = await play(seed, layer);
  expect(violations.slice(0, 3)).toEqual([]);
  expect(new Set(submissions.flatMap(({ outcomes }) => outcomes)).size).toBe(3);
});

test('a seed plays the same each time', async () => {
  expect(await play(1, layer)).toEqual(await play(1, layer));
});

test.each(Object.entries(plantedBugs))('the model fails when %s', async (_, bug) => {
  const spoiled = await layerWith(bug);
  for (const at of range(100)) {
    const { violations } = await play(at + 1, spoiled);
    if (violations.some((one) => one.startsWith(bug.finding))) return;
  }
  expect.fail('It has found nothing.');
});
