// @module-tag slow
/** The run under faults goes red when one of the engine's guards is taken out. */
import { expect, test } from 'vitest';
import { method, type Removal } from '../guards/removal.ts';
import { putAllBack, takeOut } from '../guards/take-out.ts';
import { keys } from './ledger.ts';
import { runUnderFaults } from './under-faults.ts';

const node = 'consensus/src/engine/node';
const seedsMax = 20;

const bugs: readonly (readonly [bug: string, removal: Removal, red: RegExp])[] = [
  [
    'a read does not wait for the records that etcd has counted',
    method(`${node}/shared-log.ts#SharedLog#count`, (count) => async (self) => (await count.call(self)) && 0),
    /a stale read/,
  ],
  [
    'a record counts although the watch has left out an earlier one',
    method(
      `${node}/log-cursor.ts#LogCursor#judgeRecord`,
      (judge) => (self, count) => judge.call(self, count).replace('gap', 'next'),
    ),
    /a stale read|ERR_STATE_DIVERGED|was lost/,
  ],
  [
    'a record counts again when the watch repeats it',
    method(
      `${node}/log-cursor.ts#LogCursor#judgeRecord`,
      (judge) => (self, count) => judge.call(self, count).replace('known', 'next'),
    ),
    /ERR_STATE_DIVERGED/,
  ],
  [
    'a mark is taken from behind a gap',
    method(`${node}/log-cursor.ts#LogCursor#covers`, () => () => true),
    /ERR_STATE_DIVERGED/,
  ],
  [
    'an instance counts lease time without a limit',
    method(`${node}/shared-lease-clock.ts#SharedLeaseClock#limitAfter`, () => () => Number.POSITIVE_INFINITY),
    /beyond its slack/,
  ],
  [
    'the log is trimmed by a range of keys',
    method(`${node}/shared-log.ts#SharedLog#write`, (write) => (self, guards, operations) => {
      const last = operations.at(-1)?.remove;
      return write.call(
        self,
        guards,
        last?.startsWith(keys.log) ? [{ remove: keys.log, until: last }] : operations,
      );
    }),
    /ERR_LOG_CORRUPT|records are missing|no longer has record/,
  ],
];

test.each(bugs)('red when %s', async (_, removal, red) => {
  const runAll = async (): Promise<void> => {
    for (let seed = 1; seed <= seedsMax; seed++) await runUnderFaults(seed);
  };
  await takeOut([removal]);
  await expect(runAll().finally(putAllBack)).rejects.toThrow(red);
});
