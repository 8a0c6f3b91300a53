// @module-tag slow
/**
 * An answer equals a scan at one moment, or it is an error: through calls, timers, messages, removals, migrations, new and
 * changed indexes, indexes that are deleted and declared again, two releases side by side, rollbacks, fail-overs and
 * snapshots. A seed also chooses the way to run. `SEEDS=1-100` in the environment runs these seeds.
 */
import { expect, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../../../../core/test/ci-sample.ts';
import { range, seedsOf } from '../../../contract/steps.ts';
import { plantedFaults } from './planted-faults.ts';
import { play } from './play.ts';

const seeds = process.env['SEEDS']
  ? seedsOf(0)
  : oneInCi(range(4).map((turn) => range(4).map((way) => 4 * turn + way + 1))).flat();

test.each(seeds)('each answer equals a scan, and each live query catches up, seed %i', play);

test('a live query that reaches a restarted member before its replica is open is not left waiting', () =>
  play(91_230));

test('a live query that is sent to a restarted member before its link is up is not left waiting', () =>
  play(120_030));

test.each(thirdInCi(Object.entries(plantedFaults)))(
  'the model fails when %s',
  async (_, { plant, finding }) => {
    using _fault = plant();
    const playAll = async (): Promise<void> => {
      for (const at of range(96)) await play(at + 1);
    };
    const report = await playAll().catch((error: Error) => error.message.split('\n')[0]);
    expect(report ?? 'it has found nothing').toMatch(finding);
  },
);
