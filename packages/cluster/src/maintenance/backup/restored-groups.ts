/**
 * The log with which each group of a restored cluster begins.
 *
 * The snapshot stays as it was taken. Behind it stands a STOP, as if the group had ended its epoch there, and names the
 * new disks. So a node starts on it as after any change of the members, and the version in force stays what it was.
 */

import { loadProtocol, protocolSource } from '@quorate/consensus/algorithm';
import {
  beginOf,
  type Epoch,
  epochLogRecord,
  foundingHardState,
  type NextEpoch,
} from '@quorate/consensus/format/epoch';
import { requireKnownLevel } from '@quorate/consensus/format/level';
import { encodePlaceGroup, encodeStop } from '@quorate/consensus/format/payload';
import type { LogIndex, Protocol } from '@quorate/consensus/protocols/protocol';
import type { NodeId } from '@quorate/core';
import type { LogRecord } from '@quorate/storage';
import type { SnapshotPosition } from '@quorate/storage/internal';
import type { Platform } from '../../platform/platform.ts';
import type { BackupGroup, Manifest } from './manifest.ts';

export interface RestoredGroup {
  readonly saved: BackupGroup;
  readonly epoch: Epoch;
  /** Undefined for a group that has applied nothing. */
  readonly snapshot: SnapshotPosition | undefined;
  /** The same for each of its members. */
  readonly records: readonly LogRecord[];
}

/** Any reign will do in an epoch that has ended; 0 would stand for no snapshot. */
const reign = 1;

/** @throws CodedError ERR_MODULE_INVALID (a protocol cannot be loaded), ERR_FOREIGN_DATA (a level of a later release) */
export async function restoredGroups(
  { groups, members }: Manifest,
  disks: ReadonlyMap<NodeId, string>,
  protocols?: ReadonlyMap<string, string>,
  platform?: Platform,
): Promise<readonly RestoredGroup[]> {
  for (const { epoch } of groups) requireKnownLevel(epoch.level);
  const planned = groups.map((saved) => ({ saved, next: nextEpochOf(saved, members, disks) }));
  // The catalog has to name the new epochs, or nodes would keep to where a group was before its latest move.
  const placements = planned.flatMap(({ saved: { name, number, isPlaced }, next }) =>
    isPlaced && name !== undefined ? [encodePlaceGroup({ name, number, epoch: next })] : [],
  );
  const restored: RestoredGroup[] = [];
  for (const { saved, next } of planned) {
    const protocol = await loadProtocol(
      protocolSource(next.algorithm, { protocols, isNetworked: false }),
      {},
      platform,
    );
    restored.push(endedBy(saved, next, saved.number === 0 ? placements : [], protocol));
  }
  return restored;
}

/** A backup may have been taken in the middle of a change of the members. Then the groups follow group 0. */
function nextEpochOf(
  { epoch, isPlaced, number }: BackupGroup,
  all: readonly NodeId[],
  disks: ReadonlyMap<NodeId, string>,
): NextEpoch {
  const members = isPlaced && epoch.members.every((node) => all.includes(node)) ? epoch.members : all;
  return {
    ...epoch,
    number: epoch.number + 1,
    acceptQuorum: members.length === epoch.members.length ? epoch.acceptQuorum : undefined,
    members,
    disks: new Map([...disks].filter(([node]) => members.includes(node))),
    designatedLeader: members[number % members.length],
  };
}

function endedBy(
  saved: BackupGroup,
  next: NextEpoch,
  before: readonly Uint8Array[],
  protocol: Protocol<unknown, unknown>,
): RestoredGroup {
  const { number: group, index, foundingVersion } = saved;
  const ended = { group, epoch: saved.epoch.number };
  const entries = [...before, encodeStop(next, 'restored')].map((payload, at) => {
    return { index: index + 1 + at, reign, timeMs: 0, payload };
  });
  const epoch = { ...next, base: (index + entries.length) as LogIndex };
  const begin = beginOf(epoch);
  const snapshot = index === 0 ? undefined : { ...ended, index, reign };
  const previousEpochs = [{ epoch: ended.epoch, end: epoch.base }];
  const hardState = foundingHardState(epoch, begin, protocol);
  const records: LogRecord[] = [
    epochLogRecord(group, { epoch, votingRole: 'voter', previousEpochs, machineVersion: foundingVersion }),
    ...(snapshot === undefined ? [] : [{ type: 'snapshot', ...snapshot, replaces: 'log' } as const]),
    { type: 'entries', ...ended, entries },
    { type: 'snapshot', group, epoch: epoch.number, ...begin.snapshot, replaces: 'log' },
    { type: 'hard-state', group, epoch: epoch.number, state: hardState },
  ];
  return { saved, epoch, snapshot, records };
}
