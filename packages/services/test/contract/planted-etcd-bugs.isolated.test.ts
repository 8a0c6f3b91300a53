// @module-tag slow
/** On etcd, the contract goes red when one of the engine's guards is taken out. */
import { expect, test } from 'vitest';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { type EngineBug, engineBugs } from '../../../simulation/test/on-etcd/engine-bugs.ts';
import { linearizable } from './keys.ts';
import { exclusion } from './locks.ts';
import { runOnEtcd } from './on-etcd.ts';
import type { ContractTest } from './test-cluster.ts';

const seedsMax = 30;
/** The search for these bugs begins with a seed that showed them when this was written. */
const searchFrom: Partial<Record<EngineBug, number>> = {
  'a read does not wait for the records that etcd has counted': 21,
};

test.each<[EngineBug, ContractTest, RegExp]>([
  ['a read does not wait for the records that etcd has counted', linearizable, /not linearizable/],
  [
    'a record counts although the watch has left out an earlier one',
    linearizable,
    /ERR_STATE_DIVERGED|not linearizable/,
  ],
  ['a mark is taken from behind a gap', exclusion, /ERR_STATE_DIVERGED/],
  ['an instance counts lease time without a limit', exclusion, /beyond its slack|two hold the lock/],
])('red when %s', async (bug, tested, red) => {
  const runAll = async (): Promise<void> => {
    for (let tried = 0; tried < seedsMax; tried++) {
      await runOnEtcd(tested, 1 + (((searchFrom[bug] ?? 1) - 1 + tried) % seedsMax));
    }
  };
  await takeOut([engineBugs[bug]]);
  await expect(runAll().finally(putAllBack)).rejects.toThrow(red);
});
