/** What a group of a restored cluster takes over from its backup, and from where it counts. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import type { Manifest } from '../../../cluster/src/maintenance/backup/manifest.ts';
import { restoredGroups } from '../../../cluster/src/maintenance/backup/restored-groups.ts';
import { firstEpochRecord, recoverEpochRecord } from '../../src/format/epoch.ts';
import { newestLevel } from '../../src/format/level.ts';
import { encodeOpen, encodeStop } from '../../src/format/payload.ts';
import type { Entry, LogIndex } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';

const members = ['a' as NodeId];
const { epoch } = firstEpochRecord(
  { number: 1, algorithm: 'raft', acceptQuorum: undefined, members },
  'voter',
  1,
);

const machine = defineStateMachine({ version: 1 }, () => {
  let floors: number[] = [];
  return {
    apply: () => undefined,
    query: () => floors,
    countFrom: (floor) => void floors.push(floor),
    snapshot: () => floors,
    restore(saved) {
      floors = saved as number[];
    },
  };
});

function openSession(state: ReplicatedState): unknown {
  const index = state.appliedIndex + 1;
  return state.apply({
    index,
    reign: 1,
    timeMs: 0,
    payload: encodeOpen(undefined, `nonce ${index}`),
  } as Entry);
}

test('sessions count on above the floor, and each state hears of a floor once', async () => {
  let state = new ReplicatedState(machine, epoch);
  expect(openSession(state)).toMatchObject({ session: 1 });
  for (const [floor, session] of [
    [1_000, 1_001],
    [1_000, 1_002],
    [5_000, 5_001],
  ] as const) {
    const saved = state.snapshot();
    state = new ReplicatedState(machine, epoch);
    state.countFrom(floor);
    await state.restore(saved);
    expect(openSession(state)).toMatchObject({ session });
  }
  expect(state.ask(null)).toEqual([1_000, 5_000]);
});

test.each([
  ['at its STOP', false],
  ['from a snapshot that holds its STOP', true],
])('a version that takes over %s hears of the floor', async (_, isSaved) => {
  const previous = defineStateMachine({ version: 1 }, () => ({
    apply: () => undefined,
    query: () => [],
    snapshot: () => [],
    restore: () => undefined,
  }));
  const upgraded = defineStateMachine({ version: 2, previous }, machine.create);
  const floorsHeard = async (floor: number | undefined): Promise<unknown> => {
    const [state, other] = [0, 1].map(() => new ReplicatedState(upgraded, epoch, undefined, 1)) as [
      ReplicatedState,
      ReplicatedState,
    ];
    if (floor !== undefined) for (const one of [state, other]) one.countFrom(floor);
    const next = { ...epoch, number: 2, designatedLeader: members[0], machineVersion: 2 };
    state.apply({ index: 1, reign: 1, timeMs: 0, payload: encodeStop(next, 'nonce') } as Entry);
    await (isSaved ? other.restore(state.snapshot()) : state.migrate());
    return (isSaved ? other : state).ask(null);
  };
  expect(await floorsHeard(1_000)).toEqual([1_000]);
  expect(await floorsHeard(undefined)).toEqual([]);
});

test('a restored group keeps the version in force, and the one with which it began', async () => {
  const inForce = { ...epoch, number: 4, machineVersion: 3, hashNamesOpener: true };
  const place = { number: 0, name: undefined, isPlaced: false, index: 9 as LogIndex, position: 5 };
  const groups = [{ ...place, epoch: inForce, foundingVersion: 2, sha256: '', sizeBytes: 0 }];
  const manifest: Manifest = {
    clusterId: '',
    timeMs: 0,
    members,
    missingNodes: [],
    groups,
    files: [],
    memories: [],
  };
  const [restored] = await restoredGroups(manifest, new Map(members.map((node) => [node, 'disk'])));
  const [record] = restored?.records ?? [];
  const hardState = record?.type === 'hard-state' ? record.state : undefined;
  expect(recoverEpochRecord([{ group: 0, epoch: 0, hardState }], 0)).toMatchObject({
    epoch: { number: 5, base: 10, machineVersion: 3, hashNamesOpener: true },
    machineVersion: 2,
  });
});

test('a backup at a level of a later release is not restored', async () => {
  const place = { number: 0, name: undefined, isPlaced: false, index: 9 as LogIndex, position: 5 };
  const later = { ...epoch, level: newestLevel + 1 };
  const groups = [{ ...place, epoch: later, foundingVersion: 1, sha256: '', sizeBytes: 0 }];
  const manifest: Manifest = {
    clusterId: '',
    timeMs: 0,
    members,
    missingNodes: [],
    groups,
    files: [],
    memories: [],
  };
  await expect(restoredGroups(manifest, new Map())).rejects.toMatchObject({ code: 'ERR_FOREIGN_DATA' });
});
