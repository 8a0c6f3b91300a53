/** Expiring keys in the state of one replica. */
import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import { type Command, commandKind, type EntryRow, type Page, type Write } from '../../src/format/message.ts';
import { defaultHistoryLimits } from '../../src/state/history.ts';
import { ServicesState } from '../../src/state/services-state.ts';

const context = { leaseTimeMs: 0, notify: () => undefined };
const noReads = { keys: [], ranges: [] };

function at(state: ServicesState, ms: number, isWake = false): ServicesState {
  state.advanceWallTime({ ms, isAgreed: true }, context, isWake);
  return state;
}

const newState = (): ServicesState => at(new ServicesState(defaultHistoryLimits), 1_000);

async function restored(state: ServicesState): Promise<ServicesState> {
  const copy = new ServicesState(defaultHistoryLimits);
  await copy.restore(state.snapshot());
  return copy;
}

test('a replica that restores snapshots removes keys in the same order as one that never does', async () => {
  const run = async (restores: boolean): Promise<unknown[]> => {
    const random = seededRandom(1);
    const key = (): string => `k${random.below(12)}`;
    const told: unknown[] = [];
    let state = newState();
    for (let step = 0; step < 600; step++) {
      if (restores && step % 29 === 0) state = await restored(state);
      at(state, 1_000 + (step >> 3), random.chance(0.1));
      const ttlMs = 1 + random.below(3);
      const writes = [...new Set([key(), key(), key()])].map((one): Write => [one, step, 0, ttlMs]);
      const commands: Command[] = [
        [commandKind.putExpiring, key(), step, {}, ttlMs],
        [commandKind.putAllExpiring, [key(), key()], [step, step], ttlMs],
        [commandKind.increment, key(), 1, ttlMs],
        [commandKind.commit, noReads, writes, {}],
        [commandKind.prepare, [1, step], [], { keys: [], ranges: [] }, writes],
        [commandKind.finish, [1, step - 1 - random.below(12)], true],
        [commandKind.put, key(), step],
      ];
      told.push(
        state.apply(commands[random.below(commands.length)] as Command, context),
        state.wallWakeAtMs(),
      );
      if (step >= 12) state.apply([commandKind.finish, [1, step - 12], false], context);
    }
    return [told, state.query(['changes', 'kv', '', 0])];
  };
  expect(await run(true)).toEqual(await run(false));
});

test.each([
  ['read', { keys: [['a/key', 1]], ranges: [] }],
  ['listed', { keys: [], ranges: [['a/', null, null, 1, 1]] }],
] as const)(
  'a key that a prepared transaction has %s is not missed before that has ended',
  async (_, reads) => {
    let state = newState();
    state.apply([commandKind.putExpiring, 'a/key', 1, {}, 10], context);
    expect(state.apply([commandKind.prepare, [1, 1], [], reads, []], context)).toEqual([1, 1]);
    const locked = { refused: 'ERR_LOCK_HELD' };
    for (const isWake of [false, true]) {
      state = await restored(at(state, 1_010, isWake));
      const answers = [
        state.query(['get', 'a/key', 1]),
        state.query(['list', 'a', null]),
        state.query(['count', '', null, false]),
      ];
      expect(answers).toMatchObject([locked, locked, locked]);
    }
    expect(state.wallWakeAtMs()).toBe(Number.POSITIVE_INFINITY);
    state.apply([commandKind.finish, [1, 1], true], context);
    expect([state.query(['get', 'a/key']), state.query(['size'])]).toEqual([null, 0]);
  },
);

test('a write over an expired key is a deletion and a put for watchers', () => {
  const state = newState();
  state.apply([commandKind.putExpiring, 'a', 1, {}, 10], context);
  expect(at(state, 1_010).apply([commandKind.putAll, ['b', 'a'], [2, 2]], context)).toBe(3);
  expect(state.query(['changes', 'kv', 'a', 1])).toMatchObject({
    rows: [
      [2, 'a', 2],
      [4, 'a', 4, 2],
    ],
  });
});

test('a page and a count pass over a bounded number of expired keys', () => {
  const state = newState();
  const keys = Array.from({ length: 10_001 }, (_, place) => `k${10_000 + place}`);
  state.apply([commandKind.putAllExpiring, keys, keys, 10], context);
  state.apply([commandKind.put, 'last', 1], context);
  at(state, 1_010);
  const page = (after: string | null) => state.query(['list', '', after, false, 1, true]) as Page<EntryRow>;
  expect(page(null)).toMatchObject({ rows: [], hasMore: true, through: 'k19999' });
  expect(page('k19999')).toMatchObject({ rows: [{ 0: 'last' }], hasMore: false });
  expect([null, 'k19999'].map((after) => state.query(['count', '', after, false]))).toEqual([
    [0, 'k19999'],
    [1, null],
  ]);
});

test('version 1 ignores an expiry in a commit, as earlier releases do', () => {
  const state = new ServicesState(defaultHistoryLimits, 1);
  state.apply([commandKind.grant, 1_000], context);
  state.apply([commandKind.commit, noReads, [['a', 1, 1, 10]], {}], context);
  expect(state.query(['get', 'a'])).toEqual(['a', 2, 1]);
});
