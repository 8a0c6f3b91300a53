// @module-tag slow
/** The run under faults goes red when one of the engine's guards is taken out. */
import { expect, test } from 'vitest';
import { putAllBack, takeOut } from '../guards/take-out.ts';
import { type EngineBug, engineBugs } from './engine-bugs.ts';
import { runUnderFaults } from './under-faults.ts';

const seedsMax = 20;

test.each<[EngineBug, RegExp]>([
  ['a read does not wait for the records that etcd has counted', /a stale read/],
  [
    'a record counts although the watch has left out an earlier one',
    /a stale read|ERR_STATE_DIVERGED|was lost/,
  ],
  ['a record counts again when the watch repeats it', /ERR_STATE_DIVERGED/],
  ['a mark is taken from behind a gap', /ERR_STATE_DIVERGED/],
  ['an instance counts lease time without a limit', /beyond its slack/],
  ['the log is trimmed by a range of keys', /ERR_LOG_CORRUPT|records are missing|no longer has record/],
])('red when %s', async (bug, red) => {
  const runAll = async (): Promise<void> => {
    for (let seed = 1; seed <= seedsMax; seed++) await runUnderFaults(seed);
  };
  await takeOut([engineBugs[bug]]);
  await expect(runAll().finally(putAllBack)).rejects.toThrow(red);
});
