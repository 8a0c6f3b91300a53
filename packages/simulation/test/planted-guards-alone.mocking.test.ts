// @module-tag slow
/** Where several guards protect against the same fault, taking out a single one changes nothing. */
import { afterEach, expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { plantedGuards } from './guards/planted-guards.ts';
import { plantOf, prepare, putAllBack, takeOut } from './guards/take-out.ts';

prepare(plantedGuards.flatMap(({ removals }) => removals));
const { readScenario } = await import('../src/scenario/catalogue.ts');
const { firstDifference, playTranscript } = await import('../src/scenario/play.ts');

afterEach(putAllBack);

const singles = plantedGuards
  .filter(({ standsBehindOthers }) => standsBehindOthers)
  .flatMap(({ scenario, protocols, removals }) =>
    removals.flatMap((removal, at) =>
      oneInCi(protocols, at).map((protocol) => [scenario, protocol, removal] as const),
    ),
  );

test.each(singles)('%s under %s: one of the guards that stand behind each other', async (...single) => {
  const [scenario, protocol, removal] = single;
  await takeOut([removal]);
  const transcript = readScenario(scenario);
  const played = await playTranscript(transcript, protocol, plantOf([removal]));
  expect(played.failure ?? firstDifference(transcript, played)).toBeUndefined();
});
