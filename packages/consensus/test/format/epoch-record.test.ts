/** The epoch record comes back as it was written, and says so when it cannot be read: it wins over all options. */
import { encodeValue, type NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { type EpochRecord, epochLogRecord, recoverEpochRecord } from '../../src/format/epoch.ts';
import type { LogIndex } from '../../src/protocols/protocol.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

const epochRecord: EpochRecord = {
  epoch: {
    number: 4,
    algorithm: 'multi-paxos',
    acceptQuorum: 2,
    members: ['a', 'b', 'c'] as NodeId[],
    disks: new Map([['b' as NodeId, 'a disk']]),
    base: 71 as LogIndex,
    designatedLeader: 'b' as NodeId,
    machineVersion: 5,
    hashNamesOpener: true,
    level: 1,
  },
  votingRole: 'voter',
  previousEpochs: [
    { epoch: 2, end: 40 as LogIndex },
    { epoch: 3, end: 71 as LogIndex },
  ],
  machineVersion: 3,
};

/** A log in which these hard states were found, as [group, epoch, state]. */
function logWith(
  ...found: readonly (readonly [number, number, Uint8Array | undefined])[]
): Parameters<typeof recoverEpochRecord>[0] {
  return found.map(([group, epoch, hardState]) => ({ group, epoch, hardState }));
}

function stateOf(written: EpochRecord, group = 0): Uint8Array {
  const record = epochLogRecord(group, written);
  if (record.type !== 'hard-state') throw new Error('an epoch record is a hard state');
  return record.state;
}

describe('an epoch record', () => {
  test.each<[string, EpochRecord]>([
    ['of a voter, with epochs behind it', epochRecord],
    ['of a learner', { ...epochRecord, votingRole: 'learner' }],
    ['of the first epoch', { epoch: firstEpoch, votingRole: 'voter', previousEpochs: [], machineVersion: 1 }],
  ])('%s comes back as it was written', (_, written) => {
    expect(recoverEpochRecord(logWith([0, 0, stateOf(written)]), 0)).toEqual(written);
  });

  test('stands where no protocol has its hard state, under the group that it is of', () => {
    expect(epochLogRecord(5, epochRecord)).toMatchObject({ type: 'hard-state', group: 5, epoch: 0 });
    const ofOthers = logWith([0, 0, stateOf(epochRecord)], [5, 1, stateOf(epochRecord)]);
    expect(recoverEpochRecord(ofOthers, 5)).toBeUndefined();
    const both = logWith(
      [0, 0, stateOf(epochRecord)],
      [5, 0, stateOf({ ...epochRecord, machineVersion: 9 })],
    );
    expect(recoverEpochRecord(both, 5)?.machineVersion).toBe(9);
  });

  test('of form 2 names no version in its epoch, and keeps the state hash as it was', () => {
    const state = encodeValue([2, [1, 'raft', null, ['a', 'b', 'c'], [], null], 0, true, [], 3]);
    expect(recoverEpochRecord(logWith([0, 0, state]), 0)).toEqual({
      epoch: firstEpoch,
      votingRole: 'voter',
      previousEpochs: [],
      machineVersion: 3,
    });
  });

  test('that is not there is no epoch record', () => {
    expect(recoverEpochRecord(logWith(), 0)).toBeUndefined();
    expect(recoverEpochRecord(logWith([0, 0, undefined]), 0)).toBeUndefined();
  });

  test.each<[string, Uint8Array]>([
    ['is not MessagePack', Uint8Array.of(0xc1)],
    ['is something else', encodeValue(['not', 'a', 'epoch record'])],
    ['has another form', encodeValue([1, [4, 'raft', null, [], [], null], 71, true, [], 3])],
    ['is cut off', stateOf(epochRecord).slice(0, -2)],
  ])('that %s is never guessed', (_, state) => {
    expect(() => recoverEpochRecord(logWith([0, 0, state]), 0)).toThrow(
      expect.objectContaining({ code: 'ERR_LOG_CORRUPT' }),
    );
  });
});
