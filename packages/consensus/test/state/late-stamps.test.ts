/** On a store, the entry of an instance that was frozen follows later ones, and has the date from before the freeze. */
import { expect, test } from 'vitest';
import { encodeAtLevel, encodeOpen, encodeStamped, type WallStamp } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { wallTimeKey } from '../../src/state/machine-extensions.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import type { WallTimeUser } from '../../src/state/wall-time.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

test.each([
  ['an entry that was overtaken does not set the time back', 7, 400, 1_000, false],
  ['it did so at level 6', 6, 400, 1_000, true],
  ['it stays agreed if it is only a little late', 7, 400, 99_000, true],
  ['a correction of the clocks sets the time back', 7, 500, 1_000, true],
])('%s', (_, level, leaseTimeMs, ms, isAgreed) => {
  const stamps: WallStamp[] = [];
  const wallTime: WallTimeUser = {
    advance: (stamp) => void stamps.push(stamp),
    isSetBackBy: (atMs) => atMs < (stamps.at(-1)?.ms ?? 0) - 6_000,
    needsDate: () => false,
    wakeAtMs: () => Number.POSITIVE_INFINITY,
    takeValidUntilMs: () => Number.POSITIVE_INFINITY,
  };
  const definition = defineStateMachine({ version: 1 }, () => ({
    apply: () => null,
    query: () => null,
    snapshot: () => null,
    restore: () => undefined,
    [wallTimeKey]: wallTime,
  }));
  const state = new ReplicatedState(definition, firstEpoch, undefined, 1);
  const reign = 1 as Reign;
  const append = (payload: Uint8Array) =>
    state.apply({ index: (state.appliedIndex + 1) as LogIndex, reign, timeMs: 1, payload });
  const wake = (timeMs: number, atMs: number) =>
    append(encodeStamped({ reign, timeMs, wall: { ms: atMs, isAgreed: true } }, new Uint8Array(0)));
  append(encodeAtLevel(level, encodeOpen(undefined, 'n')));
  wake(500, 100_000);
  wake(leaseTimeMs, ms);
  expect(stamps.at(-1)).toEqual({ ms, isAgreed });
});
