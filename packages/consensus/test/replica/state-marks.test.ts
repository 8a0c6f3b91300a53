/** When a replica writes its state hash into the log. */
import type { LateRecord, RecoveredLog, WriteAheadLog } from '@quorate/storage';
import { expect, test } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { replaysUnchecked, StateMarks } from '../../src/replica/state-marks.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from './first-epoch.ts';

/** The indexes that are marked when six entries are synced one by one, and each hash seems to take a millisecond. */
function markedWith(extra: { readonly digest?: () => number }): number[] {
  const machine = defineStateMachine({ version: 1 }, () => ({
    apply: () => null,
    query: () => null,
    snapshot: () => 0,
    restore: () => undefined,
    ...extra,
  }));
  const state = new ReplicatedState(machine, firstEpoch);
  const late = new Set<LateRecord>();
  const log = { appendWithNextSync: (record: LateRecord) => void late.add(record) } as WriteAheadLog;
  let nowMs = 0;
  const marks = new StateMarks({
    group: 0,
    clock: { nowMs: () => nowMs++ },
    log,
    state,
    mayMark: () => true,
  });
  return [1, 2, 3, 4, 5, 6].filter((index) => {
    const payload = encodeOpen(undefined, `n${index}`);
    state.apply({ index: index as LogIndex, reign: 1 as Reign, timeMs: 1_000, payload });
    marks.markSoon();
    return [...late].some((record) => record(false) !== undefined);
  });
}

test('a machine without a digest is marked at every sync, even on a busy processor', () => {
  expect(markedWith({})).toEqual([1, 2, 3, 4, 5, 6]);
});

test('a digest that was slow three times is no longer called at every sync', () => {
  expect(markedWith({ digest: () => 0 })).toEqual([1, 2, 3]);
});

test.each([
  ['v22.12.0', false],
  ['v22.12.0 0123456789abcdef', false],
  ['v22.12.0 fedcba9876543210', true],
])('a command after a stored mark that ends in "%s" causes a warning: %s', (writer, warns) => {
  const payload = encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [null]);
  const log = { stateHash: { hash: Buffer.from(`8 bytes!${writer}`) }, entries: [{ index: 2, payload }] };
  const state = { appliedIndex: 1, appCode: { hash: '0123456789abcdef' } } as ReplicatedState;
  expect(replaysUnchecked(log as unknown as RecoveredLog, state)).toBe(warns);
});
