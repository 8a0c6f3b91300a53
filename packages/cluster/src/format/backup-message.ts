/** What the client of a backup asks the actor of a node, and the answers. Each request may be lost, repeated or late. */

import { decodeNextEpoch, encodeNextEpoch, type NextEpoch } from '@quorate/consensus/format/epoch';
import { groupsMax, namedGroupsMax } from '@quorate/consensus/format/tuning';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import { bytes, CodedError, flag, integer, list, optional, text, tuple } from '@quorate/core';
import { anything } from '@quorate/core/internal';

/** How long leaders hold new commands at most. */
export const holdMsMax = 1_000;
/** A node drops what it keeps for an attempt when it has heard nothing of it for so long. */
export const abandonedAfterMs = 60_000;
export const partBytesMax = 256 * 1024;

/**
 * The snapshot of a group, or the files of the service actors. In `offers`, each file is preceded by a part with its path
 * and its SHA-256, which is empty for a very large file.
 */
export type StreamName = number | 'offers';

export type BackupRequest =
  /** From now on the service actors keep their files. Answered with `true` by a node that has the stream `offers`. */
  | readonly ['begin']
  /** The node leads these groups. Answered with their applied indexes, when nothing is in progress in them any more. */
  | readonly ['hold', groups: readonly number[]]
  /** Takes the snapshots of the held groups, and lets them continue. Answered with a `TakenGroup` for each. */
  | readonly ['take']
  /** Answered with a `Part` of a group's snapshot, or of the service actors' files; null after the last. */
  | readonly ['read', stream: StreamName, part: number]
  /** Reads the next part of `offers` without the file that was just offered. */
  | readonly ['skip', part: number]
  | readonly ['renew']
  | readonly ['end'];

/** What a backup has to know of a group beside its snapshot. */
export interface TakenGroup {
  readonly number: number;
  readonly index: LogIndex;
  readonly position: number;
  readonly epoch: NextEpoch;
  /** As `EpochRecord.machineVersion`. */
  readonly foundingVersion: number;
  /** The numbers of the groups in its catalog. */
  readonly catalog: readonly number[];
}

/** @param path of a file below the folder of the services; empty in a snapshot */
export type Part = readonly [path: string, bytes: Uint8Array, isLastOfFile: boolean];

const mark = 'backup';
const groupsInAll = groupsMax + namedGroupsMax;
const numbers = list(integer(), groupsInAll);

export function isBackupRequest(wire: unknown): boolean {
  return Array.isArray(wire) && wire[0] === mark;
}

/** @param attempt names one attempt of one backup */
export function encodeBackupRequest(attempt: string, request: BackupRequest): unknown {
  return [mark, attempt, request];
}

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeBackupRequest(wire: unknown): { attempt: string; request: BackupRequest } {
  const at = 'backup request';
  const [, attempt, [type, first, second]] = tuple(anything, text(128), list(anything, 3))(wire, at);
  switch (type) {
    case 'begin':
    case 'take':
    case 'renew':
    case 'end':
      return { attempt, request: [type] };
    case 'hold':
      return { attempt, request: [type, numbers(first, at)] };
    case 'skip':
      return { attempt, request: [type, integer()(first, at)] };
    case 'read':
      return {
        attempt,
        request: [type, first === 'offers' ? first : integer()(first, at), integer()(second, at)],
      };
    default:
      throw new CodedError('ERR_FRAME_INVALID', `${at}: unknown kind`, {});
  }
}

export const indexesSchema = list(integer<LogIndex>(), groupsInAll);

export const partSchema = optional(tuple(text(4_096), bytes(partBytesMax), flag));

export function encodeTaken({
  number,
  index,
  position,
  epoch,
  foundingVersion,
  catalog,
}: TakenGroup): unknown {
  return [number, index, position, encodeNextEpoch(epoch), foundingVersion, catalog];
}

const takenSchema = list(
  tuple(integer(), integer<LogIndex>(), integer(), decodeNextEpoch, integer(), numbers),
  groupsInAll,
);

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeTaken(wire: unknown): readonly TakenGroup[] {
  return takenSchema(wire, 'taken groups').map(
    ([number, index, position, epoch, foundingVersion, catalog]) => {
      return { number, index, position, epoch, foundingVersion, catalog };
    },
  );
}

/** The attempt has failed, and another one may succeed. */
export function tryAgain(why: string): CodedError {
  return new CodedError('ERR_CONFLICT', why, {});
}
