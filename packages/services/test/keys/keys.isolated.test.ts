// @module-tag slow
/**
 * The promises of expiring keys, ranges and counters in simulation, and for each a bug that has to turn it red.
 * `SEEDS=1-100` in the environment runs these seeds.
 */
import { algorithms } from '@quorate/consensus/algorithm';
import { describe, expect, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../../core/test/ci-sample.ts';
import { method, type Removal } from '../../../simulation/test/guards/removal.ts';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { validatesOnly } from '../contract/planting.ts';
import { seedsOf } from '../contract/steps.ts';
import * as calls from './calls.ts';
import * as expiry from './expiry.ts';
import * as histories from './histories.ts';
import { type KeysTest, runKeysTest } from './rig.ts';

const tests = [expiry, calls, histories].flatMap((some) => Object.values(some));

describe.each(
  [1, 2].flatMap((shards) => oneInCi(algorithms, shards).map((algorithm) => ({ algorithm, shards }))),
)('$algorithm, shards: $shards', (setting) => {
  for (const [place, one] of tests.entries())
    test.each(seedsOf(place + 1))(`${one.name}, seed %i`, (seed) => runKeysTest(one, { ...setting, seed }));
});

const wallClock = 'consensus/src/replica/wall-time/wall-clock.ts#WallClock';
const wallTime = 'services/src/state/wall-time.ts#WallTime';
const keyCommands = 'services/src/state/keys/key-commands.ts#KeyCommands';
const store = 'services/src/state/key-table.ts#KeyTable';
const returns = (path: string, value: unknown): Removal => method(path, () => () => value);
const withArguments = (path: string, change: (...given: never[]) => unknown[]): Removal =>
  method(
    path,
    (original) =>
      (self, ...given) =>
        original.call(self, ...change(...(given as never[]))),
  );
const trustsOwnClock = method(
  'consensus/src/replica/wall-time/clock-comparison.ts#ClockComparison#read',
  (read) => (self) => read.call(self, []),
);

const planted: readonly (readonly [test: KeysTest, bug: string, plant: Removal, red: RegExp])[] = [
  [
    expiry.onTime,
    'nothing removes expired keys',
    returns('services/src/state/services-state.ts#ServicesState#wallWakeAtMs', Infinity),
    /deletions/,
  ],
  [expiry.neverLate, 'reads ignore the clock', returns(`${wallClock}#outdates`, false), /get saw an expired/],
  [
    expiry.neverLate,
    'commands do not wait for the clocks',
    returns(`${wallClock}#holdsCommands`, false),
    /condition saw an expired/,
  ],
  [
    expiry.whileDown,
    'time stands still while no node runs',
    method(
      `${wallTime}#advance`,
      (advance) => (self, stamp, mayGoBack) =>
        advance.call(
          self,
          { ...stamp, ms: Math.min(stamp.ms, self.nowMs === 0 ? stamp.ms : self.nowMs + 500) },
          mayGoBack,
        ),
    ),
    /the expired session/,
  ],
  [expiry.wrongClock, 'a node trusts its own clock', trustsOwnClock, /keys before their time/],
  [
    expiry.neverBack,
    'time follows every leader',
    method(`${wallTime}#advance`, (advance) => (self, stamp) => {
      if (stamp.isAgreed) self.nowMs = 0;
      advance.call(self, stamp, true);
    }),
    /missed before/,
  ],
  [
    expiry.neverBack,
    'time never follows a correction',
    withArguments(`${wallTime}#advance`, (stamp) => [stamp, false]),
    /were corrected/,
  ],
  [
    expiry.inSteps,
    'all keys go at once',
    withArguments(`${store}#removeExpired`, (_, stays) => [Infinity, stays]),
    /removals before a put/,
  ],
  [
    expiry.idle,
    'the leader keeps waking',
    method(
      'services/src/state/services-state.ts#ServicesState#wallWakeAtMs',
      (wakeAtMs) => (self) => wakeAtMs.call(self) - 600_000,
    ),
    /idle group/,
  ],
  [
    expiry.moved,
    'a snapshot loses expiries',
    withArguments(`${store}#add`, (row: unknown[]) => [row.slice(0, 4)]),
    /the moved entry/,
  ],
  [
    calls.ranges,
    'the end of a range is ignored',
    withArguments(`${keyCommands}#scan`, (scan: unknown[], ...rest) => [scan.with(2, null), ...rest]),
    /the list with/,
  ],
  [
    calls.rangeConflicts,
    'ranges are not validated',
    validatesOnly((reads) => ({ ...reads, ranges: [] })),
    /attempts/,
  ],
  [
    calls.oneMoment,
    'getMany reads one key after the other',
    method('services/src/kv/kv.ts#Kv#getMany', () => async (self, keys) => {
      const entries = [];
      for (const key of keys) entries.push(await self.get(key));
      return entries;
    }),
    /moments/,
  ],
  [
    calls.prefixes,
    'a prefix is deleted in one step',
    method(`${keyCommands}#deletePrefix`, (step) => (self, prefix) => {
      let [total, after] = step.call(self, prefix, null);
      while (after !== null) {
        const tally = step.call(self, prefix, after);
        [total, after] = [total + tally[0], tally[1]];
      }
      return [total, null];
    }),
    /after one step/,
  ],
  [
    calls.increments,
    'every increment sets the expiry',
    method(`${keyCommands}#increment`, (increment) => (self, key, by, ttlMs) => {
      const sum = increment.call(self, key, by, ttlMs);
      if (ttlMs !== null) self.put(key, sum, ttlMs);
      return sum;
    }),
    /expiries/,
  ],
  [
    histories.withinSkew,
    'keys live far too long',
    withArguments(`${keyCommands}#put`, (key, value, ttlMs) => [key, value, 4 * ttlMs]),
    /not linearizable/,
  ],
  [histories.oneWrongClock, 'the jumping clock is trusted', trustsOwnClock, /not linearizable/],
];

test('every promise has a planted bug', () => {
  expect(new Set(planted.map(([one]) => one))).toEqual(new Set(tests));
});

for (const [at, [one, bug, plant, red]] of thirdInCi([...planted.entries()])) {
  const setting = { algorithm: algorithms[at % 2] as string, shards: 1 + ((at >> 1) % 2) };
  test(`${setting.algorithm}, shards: ${setting.shards}: red when ${bug}`, async () => {
    const runSeeds = async (): Promise<void> => {
      for (let seed = 1; seed <= 5; seed++) await runKeysTest(one, { ...setting, seed });
    };
    await takeOut([plant]);
    await expect(runSeeds().finally(putAllBack)).rejects.toThrow(red);
  });
}
