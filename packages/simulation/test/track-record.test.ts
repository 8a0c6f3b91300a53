/** Every scenario has a guard whose removal makes it fail, as the track record says. */
import { expect, test } from 'vitest';
import { scenarioNames } from '../src/scenario/catalogue.ts';
import { plantedGuards } from './guards/planted-guards.ts';

test('every guard is one of a scenario that there is', () => {
  const names = scenarioNames();
  expect(plantedGuards.filter(({ scenario }) => !names.includes(scenario))).toEqual([]);
});

test('every scenario has a guard', () => {
  const guarded = plantedGuards.map(({ scenario }) => scenario);
  expect(scenarioNames().filter((name) => !guarded.includes(name))).toEqual([]);
});
