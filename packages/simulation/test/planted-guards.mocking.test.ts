// @module-tag slow
/** Takes out each guard that a scenario is about: the scenario must fail. */
import { afterEach, expect, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../core/test/ci-sample.ts';
import { plantedGuards } from './guards/planted-guards.ts';
import { plantOf, prepare, putAllBack, takeOut } from './guards/take-out.ts';

prepare(plantedGuards.flatMap(({ removals }) => removals));
const { readScenario } = await import('../src/scenario/catalogue.ts');
const { firstDifference, playTranscript } = await import('../src/scenario/play.ts');

afterEach(putAllBack);

const cases = plantedGuards.flatMap((guard, at) =>
  oneInCi(guard.protocols, at).map((protocol) => [guard.scenario, protocol, guard.guard, guard] as const),
);

test.each(thirdInCi(cases))('%s under %s goes red: %s', async (scenario, protocol, _, { removals, red }) => {
  await takeOut(removals);
  const transcript = readScenario(scenario);
  const played = await playTranscript(transcript, protocol, plantOf(removals));
  const seen = played.failure ?? firstDifference(transcript, played) ?? 'nothing unusual';
  expect(seen).toMatch(red);
});
