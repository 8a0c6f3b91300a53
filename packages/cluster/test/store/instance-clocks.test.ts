/** When the database's clock stands in for instances that do not answer. */
import { setImmediate } from 'node:timers/promises';
import type { Clock } from '@quorate/core';
import { keysOf } from '@quorate/storage/stores/keys';
import { expect, test } from 'vitest';
import { InstanceClocks } from '../../src/store/node/instance-clocks.ts';
import type { LivingInstance } from '../../src/store/node/instances.ts';

const hourMs = 3_600_000;

/** Each number is how far that clock, or the last time of the silent instance, is ahead of the own clock. */
async function verdictsOf(databaseMs: number | undefined, silentMs: number): Promise<string[]> {
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, wallMs: () => 1e12 + nowMs } as Clock;
  const silent: Partial<LivingInstance> = {
    writer: 'other',
    name: 'other',
    clock: { askedAtMs: undefined, answers: [['other', 0, clock.wallMs() + silentMs]] },
  };
  const clocks = new InstanceClocks({
    store: {
      transact: async () => ({ succeeded: true, revision: 1, clusterId: '1', found: new Map() }),
      watch: () => () => undefined,
    },
    storeWallMs: databaseMs === undefined ? undefined : async () => clock.wallMs() + databaseMs,
    instances: { list: async () => [silent as LivingInstance], showClock: async () => undefined },
    keys: keysOf('/app'),
    writer: 'self',
    clock,
    stopped: new AbortController().signal,
    warn: () => undefined,
  });
  clocks.tick();
  await setImmediate();
  return [100, 600].map((atMs) => {
    nowMs = atMs;
    return clocks.read(false).verdict;
  });
}

test('the database confirms the own clock once the others have had time to answer', async () => {
  expect(await verdictsOf(1_000, -60_000)).toEqual(['pending', 'agreed']);
});

test.each([
  ['the store tells no time', undefined, -1_000],
  ['the database is ahead', hourMs, -1_000],
  ['the database is behind', -hourMs, -1_000],
  ['the silent instance was ahead of both', 0, hourMs],
  ['both may share a clock that is far ahead', 0, -hourMs],
])('nothing is agreed if %s', async (_, databaseMs, silentMs) => {
  expect(await verdictsOf(databaseMs, silentMs)).toEqual(['pending', 'pending']);
});
