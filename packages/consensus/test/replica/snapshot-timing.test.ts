// @module-tag slow
/** When a small state is saved early, and when its writing pauses for commands. */
import { expect, test, vi } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { restoreSnapshot } from '../../src/replica/snapshots/state-file.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from './first-epoch.ts';
import { keeperOf } from './keeper-of.ts';

const mebibyte = 2 ** 20;

/** A keeper of a state of that size, with a clock on which each reading takes a millisecond. */
async function keptState(stateBytes: number, everyBytes: number, hasDigest = false, budgetBytes?: number) {
  const machine = defineStateMachine({ version: 1 }, () => ({
    apply: () => null,
    query: () => null as never,
    snapshot: () => new Uint8Array(stateBytes),
    restore: () => undefined,
    ...(hasDigest && { digest: () => 0 }),
  }));
  const state = new ReplicatedState(machine, firstEpoch);
  const pauses: number[] = [];
  let nowMs = 0;
  const after = (delayMs: number, run: () => void) => {
    pauses.push(delayMs);
    setImmediate(run);
    return { cancel: () => undefined };
  };
  const clock = { nowMs: () => nowMs++, after, defer: setImmediate };
  const { keeper, budgets, snapshots, seen } = await keeperOf(state, { everyBytes, budgetBytes, clock });
  const applyPayload = (payload: Uint8Array, weight = payload.byteLength) => {
    const place = { index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign };
    const applied = state.apply({ ...place, timeMs: 0, payload });
    keeper.applied({ epoch: 1, ...place }, weight);
    return applied;
  };
  const opened = applyPayload(encodeOpen(undefined, 'nonce'));
  const session = opened.type === 'opened' ? opened.session : Number.NaN;
  let batch = 0;
  const apply = (commands: number, weight?: number): void => {
    batch += 1;
    const header = { session, batch, acknowledgedBelow: batch };
    applyPayload(encodeBatch(header, new Array(commands).fill(0)), weight);
  };
  /** @returns whether a snapshot was taken after these commands */
  const savesAfter = async (commands: number): Promise<boolean> => {
    for (let left = commands; left > 0; left -= 4_096) apply(Math.min(left, 4_096));
    keeper.takeIfDue();
    await keeper.written;
    return snapshots.latest(0)?.index === state.appliedIndex;
  };
  /** @returns after which of so many commands of 1 MiB a snapshot was taken */
  const savesAmong = async (commands: number): Promise<number[]> => {
    const saved: number[] = [];
    for (let command = 1; command <= commands; command++) {
      apply(1, mebibyte);
      if (await savesAfter(0)) saved.push(command);
    }
    return saved;
  };
  const pass = (durationMs: number): void => {
    nowMs += durationMs;
  };
  return { budgets, machine, state, keeper, snapshots, seen, pauses, pass, apply, savesAfter, savesAmong };
}

test('a small state is saved after half a million commands, which count from the restored snapshot', async () => {
  const { machine, snapshots, savesAfter } = await keptState(100, 64 * mebibyte);
  expect(await savesAfter(2 ** 19 - 1)).toBe(false);
  expect(await savesAfter(1)).toBe(true);
  expect(await savesAfter(2 ** 18)).toBe(false);
  const restored = new ReplicatedState(machine, firstEpoch);
  for (const latest of [snapshots.latest(0) ?? []].flat()) await restoreSnapshot(snapshots, latest, restored);
  expect([restored.position, restored.unsavedCommands]).toEqual([2 ** 19, 0]);
});

test('commands that come one by one make it due much earlier', async () => {
  const { apply, savesAfter } = await keptState(100, 64 * mebibyte);
  for (let entries = 1; entries < 2 ** 14 - 2; entries++) apply(1);
  expect([await savesAfter(1), await savesAfter(1), await savesAfter(1)]).toEqual([false, true, false]);
});

test('not so a state that is large beside these commands, nor under a larger snapshotEveryBytes', async () => {
  const large = await keptState(mebibyte, 64 * mebibyte);
  large.keeper.want();
  await large.keeper.written;
  expect(await large.savesAfter(2 ** 19)).toBe(false);
  expect(await (await keptState(100, 128 * mebibyte)).savesAfter(2 ** 19)).toBe(false);
});

test.each([
  { stateBytes: 100, everyMiB: 64, saved: [4, 8, 12, 16, 20] },
  { stateBytes: 100, everyMiB: 128, saved: [8, 16] },
  { stateBytes: 100, everyMiB: 8, saved: [4, 8, 12, 16, 20] },
  { stateBytes: 250_000, everyMiB: 64, saved: [4, 12, 20] },
  { stateBytes: mebibyte, everyMiB: 16, saved: [4, 20] },
])('a state of $stateBytes bytes, due every $everyMiB MiB, is saved after $saved MiB', async (given) => {
  const { savesAmong } = await keptState(given.stateBytes, given.everyMiB * mebibyte, true);
  expect(await savesAmong(20)).toEqual(given.saved);
});

test.each([
  { stateMiB: 1, hasDigest: true, saved: [4, 12, 20, 28] },
  { stateMiB: 20, hasDigest: true, saved: [4, 15, 26] },
  { stateMiB: 1, hasDigest: false, saved: [4] },
])('on a budget of 8 MiB: %j', async ({ stateMiB, hasDigest, saved }) => {
  const { savesAmong } = await keptState(stateMiB * mebibyte, 64 * mebibyte, hasDigest, 8 * mebibyte);
  expect(await savesAmong(30)).toEqual(saved);
});

test.each([
  { stateMiB: 1, isOnTrial: false, released: ['releases up to 5'] },
  { stateMiB: 1, isOnTrial: true, released: [] },
  { stateMiB: 5, isOnTrial: false, released: [] },
])('entries leave memory 4 MiB after the newest snapshot: %j', async ({ stateMiB, isOnTrial, released }) => {
  const { state, seen, savesAmong } = await keptState(stateMiB * mebibyte, 8 * mebibyte, true);
  await savesAmong(4);
  await vi.waitFor(() => expect(seen).toEqual(['taken 5']), 60_000);
  await savesAmong(1);
  if (!isOnTrial) state.trials.conclude();
  await savesAmong(2);
  expect(seen).toHaveLength(1);
  await savesAmong(2);
  expect(seen.slice(1)).toEqual(released);
});

test('beyond the budget, a group with a quarter of the entries releases them early', async () => {
  const { state, budgets, seen, savesAmong } = await keptState(
    3 * mebibyte,
    64 * mebibyte,
    true,
    8 * mebibyte,
  );
  const other = await keeperOf(state, { group: 1, budgets });
  other.keeper.applied({ epoch: 1, index: 1 as LogIndex, reign: 1 as Reign }, 6.5 * mebibyte);
  await savesAmong(2);
  await vi.waitFor(() => expect(seen).toEqual(['taken 3']), 60_000);
  await savesAmong(1);
  state.trials.conclude();
  await savesAmong(1);
  expect(seen).toContain('releases up to 3');
});

test('without a digest, early snapshots wait for the whole trial of the first', async () => {
  const { savesAmong } = await keptState(100, 64 * mebibyte);
  expect(await savesAmong(76)).toEqual([4, 68, 72, 76]);
});

test.each([
  ['commands come', true],
  ['no command comes', false],
  ['a peer needs it', false],
  ['a peer has asked for it', false],
  ['the replica stops', false],
  ['the next one is half due', false],
])('whether a snapshot pauses when %s: %s', async (when, doesPause) => {
  const { keeper, snapshots, pauses, apply } = await keptState(mebibyte, mebibyte);
  apply(1, mebibyte);
  if (when === 'a peer has asked for it') keeper.want();
  else keeper.takeIfDue();
  if (when !== 'no command comes') apply(1, when === 'the next one is half due' ? mebibyte / 2 : 1);
  if (when === 'a peer needs it') keeper.want();
  if (when === 'the replica stops') keeper.stop();
  await keeper.written;
  expect(pauses).toHaveLength(doesPause ? 4 : 0);
  expect(snapshots.latest(0)?.sizeBytes).toBeGreaterThan(mebibyte);
});

test.each([
  ['the entries are as large as the state', undefined, 0, [13, 15]],
  ['four memory budgets are used', 2 * mebibyte, 0, [8, 10, 12, 14, 16]],
  ['a minute has passed', undefined, 60_000, [2, 4, 6, 8, 10, 12, 14, 16]],
])('after a received snapshot, the next waits until %s', async (_, budgetBytes, passedMs, expected) => {
  const { state, keeper, pass, savesAmong } = await keptState(
    12 * mebibyte,
    2 * mebibyte,
    false,
    budgetBytes,
  );
  expect(await savesAmong(2)).toEqual([2]);
  keeper.countsFrom({ epoch: 1, index: state.appliedIndex, reign: 1 as Reign });
  pass(passedMs);
  expect(await savesAmong(16)).toEqual(expected);
});
