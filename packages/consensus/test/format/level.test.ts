/** What the state hash covers of an error at each level, and how a state comes to its level. */
import { describe, expect, test } from 'vitest';
import { newestLevel } from '../../src/format/level.ts';
import {
  encodeAtLevel,
  encodeBatch,
  encodeOpen,
  encodeStamped,
  encodeStop,
} from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defaultSessionLimits } from '../../src/state/session-table.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

function stateOf(apply: () => unknown, payloads: readonly Uint8Array[]): ReplicatedState {
  const machine = defineStateMachine({ version: 1 }, () => ({
    apply,
    query: () => null,
    snapshot: () => 0,
    restore: () => undefined,
  }));
  // A replica that joins later is given an epoch at the newest level, whatever the log began with.
  const founding = { ...firstEpoch, level: newestLevel };
  const state = new ReplicatedState(machine, founding, { ...defaultSessionLimits, resultBytesMax: 100 });
  for (const [at, payload] of payloads.entries())
    state.apply({ index: (at + 1) as LogIndex, reign: 1 as Reign, timeMs: 1, payload });
  return state;
}

const throwing = (message: string, code?: string) => (): never => {
  throw Object.assign(new Error(message), { code });
};
const hashOf = (apply: () => unknown, log: readonly Uint8Array[]): string => stateOf(apply, log).stateHash();
const open = encodeOpen(undefined, 'nonce');
const batch = (number: number): Uint8Array =>
  encodeBatch({ session: 1, batch: number, acknowledgedBelow: 1 }, [null]);
const stop = (level: number): Uint8Array => encodeStop({ ...firstEpoch, number: 2, level }, 'nonce');

describe.each([
  ['with its first entry', [encodeAtLevel(2, open), batch(1)]],
  ['by an entry of its own', [open, encodeAtLevel(2), batch(1)]],
  ['by a STOP', [open, stop(2), batch(1)]],
  ['before a STOP that names level 1', [open, encodeAtLevel(2), stop(1), batch(1)]],
])('a state that came to level 2 %s', (_, log) => {
  test('does not hash the message of an error', () => {
    expect(hashOf(throwing('one'), log)).toBe(hashOf(throwing('another'), log));
  });

  test('hashes that a command threw, and the code', () => {
    const machines = [() => null, throwing('one'), throwing('one', 'A'), throwing('one', 'B')];
    expect(new Set(machines.map((apply) => hashOf(apply, log))).size).toBe(machines.length);
  });
});

test('entries from before the level was raised keep the hash that they had', () => {
  // The release before levels computed this value.
  expect(hashOf(throwing('one'), [open, batch(1), encodeAtLevel(2)])).toBe('30d98c3a331ad1d0');
});

test('a duplicate has the same hash, whether or not long messages have displaced its results', () => {
  const log = [encodeAtLevel(2, open), batch(1), batch(2), batch(1)];
  expect(hashOf(throwing('long'.repeat(20)), log)).toBe(hashOf(throwing('short'), log));
});

test('the reason why a result cannot be encoded is not hashed', () => {
  const log = [encodeAtLevel(2, open), batch(1)];
  expect(hashOf(() => Symbol('one'), log)).toBe(hashOf(() => () => null, log));
});

test('a snapshot carries the level', async () => {
  const restored = stateOf(() => null, []);
  await restored.restore(stateOf(() => null, [encodeAtLevel(2, open)]).snapshot());
  expect(restored.epoch.level).toBe(2);
});

test.each([
  ['an entry', encodeAtLevel(newestLevel + 1, open)],
  ['a STOP', stop(newestLevel + 1)],
])('%s of a later release is rejected, and not skipped', (_, payload) => {
  expect(() => stateOf(() => null, [payload])).toThrow(
    expect.objectContaining({
      code: 'ERR_FOREIGN_DATA',
      details: { level: newestLevel + 1, expected: newestLevel },
    }),
  );
});

test('the hash of level 2 is fixed, because logs hold it', () => {
  const log = [encodeAtLevel(2, open), batch(1), batch(1)];
  expect(hashOf(throwing('one', 'A'), log)).toBe('a6c02c81027352a7');
});

describe('a payload that cannot be decoded', () => {
  const cutOff = (payload: Uint8Array): Uint8Array => payload.subarray(0, -1);

  test.each([
    ['an unknown kind at level 1', 1, Uint8Array.of(11, 1)],
    ['an unknown kind at level 2', 2, Uint8Array.of(11, 1)],
    ['an unknown kind behind a level', 1, encodeAtLevel(2, Uint8Array.of(11))],
    ['an unknown kind behind a stamp', 2, encodeStamped({ reign: 1, timeMs: 9 }, Uint8Array.of(11))],
    ['a malformed STOP at level 2', 2, cutOff(stop(2))],
    ['a STOP of a later level', 2, stop(newestLevel + 1)],
  ])('is an error that leaves the state as it was: %s', (_, level, payload) => {
    const state = stateOf(() => null, [encodeAtLevel(level, open)]);
    const entry = { index: 2 as LogIndex, reign: 1 as Reign, timeMs: 1, payload };
    expect(() => state.apply(entry)).toThrow(expect.objectContaining({ code: 'ERR_FOREIGN_DATA' }));
    expect([state.appliedIndex, state.epoch.level, state.leaseTimeMs]).toEqual([1, level, 0]);
  });

  test.each([
    ['a batch at level 1', 1, cutOff(batch(1))],
    ['a batch at level 2', 2, cutOff(batch(1))],
    ['a STOP at level 1', 1, cutOff(stop(1))],
  ])('has no effect where an earlier release may have written it: %s', (_, level, payload) => {
    const first = encodeAtLevel(level, open);
    expect(hashOf(() => 1, [first, payload, batch(1)])).toBe(hashOf(() => 1, [first, batch(1)]));
  });
});
