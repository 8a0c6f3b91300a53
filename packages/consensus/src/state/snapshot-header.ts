/** The header of a snapshot: everything in a `ReplicatedState` except the state machine. */
import {
  anything,
  bytes,
  CodedError,
  decodeValue,
  finite,
  flag,
  integer,
  type NodeId,
  optional,
  text,
  tuple,
} from '@quorate/core';
import { hashValueSchema } from '../format/message.ts';
import { noLeaseTime, savedLeaseTimeSchema } from './lease-time.ts';
import type { SnapshotChunks } from './state-bytes.ts';
import { savedStateHashSchema } from './state-hash.ts';

export const formatVersion = 6;
/** Format 6 under another number, for the file that a stop writes although the snapshots have failed their trial. */
export const failedTrialFormat = 7;
/**
 * The formats that can be read, each with what its header lacks at the end: 3 the origin, 3 to 5 the lease time and
 * the catalog. The sessions of 3 and 4 do not hold the codes and details of errors.
 */
const lackedByFormat = new Map<unknown, readonly unknown[]>([
  [3, [null, noLeaseTime, null]],
  [4, [noLeaseTime, null]],
  [5, [noLeaseTime, null]],
  [formatVersion, []],
  [failedTrialFormat, []],
]);

const headerSchema = tuple(
  integer(),
  integer(),
  integer(),
  integer(),
  finite,
  flag,
  bytes(2 ** 31),
  anything,
  integer(),
  savedStateHashSchema,
  hashValueSchema,
  optional(text<NodeId>(128)),
  savedLeaseTimeSchema,
  anything,
);

export function isKnownFormat(format: number): boolean {
  return lackedByFormat.has(format);
}

/** The fields, in the order of `ReplicatedState.snapshot`. @throws CodedError ERR_FRAME_INVALID */
export async function readHeader(reader: SnapshotChunks): Promise<ReturnType<typeof headerSchema>> {
  const headerBytes = new DataView((await reader.take(4)).buffer).getUint32(0);
  if (headerBytes > 2 ** 31) throw new CodedError('ERR_FRAME_INVALID', 'snapshot: header too long', {});
  const header = decodeValue(await reader.take(headerBytes));
  const completed = Array.isArray(header) ? [...header, ...(lackedByFormat.get(header[0]) ?? [])] : header;
  return headerSchema(completed, 'snapshot');
}
