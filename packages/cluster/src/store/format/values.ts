/** What the keys under a prefix hold. A record is MessagePack, a chunk is raw bytes, and the other values are JSON. */

import type { Epoch } from '@quorate/consensus/format/epoch';
import type { Formats } from '@quorate/consensus/format/formats';
import { foundingLevel } from '@quorate/consensus/format/level';
import { type HashValue, hashValueSchema } from '@quorate/consensus/format/message';
import type { Entry, LogIndex, Proposal, Reign } from '@quorate/consensus/protocols/protocol';
import {
  bytes,
  CodedError,
  decodeValue,
  encodeValue,
  integer,
  list,
  messageOf,
  type NodeId,
  optional,
  type Schema,
  schemaViolation,
  text,
  tuple,
} from '@quorate/core';
import { finite } from '@quorate/core/internal';
import { requestBytesMax, type Stored } from '@quorate/storage/stores/store';

export const engineFormat = 1;
/** That of a prefix whose actors are rows. Releases up to 0.5.0 refuse it, and would otherwise serve empty actors. */
export const rowsFormat = 2;
/** The size of a snapshot's chunks, except the last. */
export const chunkBytes = 512 * 1024;
/** The claim of a snapshot that a restore writes. Any other claim is a revision of the store, and therefore higher. */
export const restoredClaim = 1;

/** The first epoch of group 0. Its algorithm and members only matter once a backup is restored into a directory. */
export const foundingEpoch: Epoch = {
  number: 1,
  algorithm: 'raft',
  acceptQuorum: undefined,
  members: ['a', 'b', 'c'] as NodeId[],
  disks: new Map(),
  base: 0 as LogIndex,
  designatedLeader: undefined,
  machineVersion: undefined,
  hashNamesOpener: true,
  level: foundingLevel,
};

/** The value of `id`. Every write compares its revision, so changing it fences all writers. */
export interface Identity {
  readonly format: number;
  readonly id: string;
  /** The id of the etcd cluster in which the data was created. */
  readonly etcdCluster: string;
  /** See `ReplicatedState.countFrom`; 0 unless the data was restored. */
  readonly countFrom: number;
  readonly state: 'restoring' | 'open' | 'closed';
  /** While it is `restoring`: the ids of earlier restores that were not finished, and may have left rows of actors. */
  readonly abandoned?: readonly string[] | undefined;
}

/** The value of `gate`. Every request of a group compares its revision. */
export interface Gate {
  /** The version of the state machine with which the log begins; 0 if there was none. */
  readonly firstVersion: number;
  /** While it is `held`, an instance tries an upgrade and the others append nothing. */
  readonly state: 'open' | 'held' | 'removed';
  /** The writer that holds the gate. */
  readonly holder?: string | undefined;
}

/** The position of a record in the log. */
export interface Place {
  /** The number of records up to and including this one. */
  readonly count: number;
  readonly revision: number;
  /** Undefined before the first record. */
  readonly key?: string | undefined;
}

/** The place of a blank state, and of a snapshot that a restore writes. */
export const logStart: Place = { count: 0, revision: 0 };

/** The value of `snapshot` is a list of one or two of these, the newest first. */
export interface SnapshotInfo {
  /** The last record that the snapshot includes. */
  readonly place: Place;
  /** Identifies its chunks. */
  readonly claim: number;
  readonly sizeBytes: number;
  readonly sha256: string;
}

/** The value of `writers`. It covers the records whose revisions lie in (`after`, `through`]. */
export interface Writers {
  readonly after: number;
  readonly through: number;
  /** The revision of the last record under each name, the newest first. */
  readonly last: readonly (readonly [name: string, revision: number])[];
}

export const writersMax = 1_024;

/** The value of `mark`: the state hash after `count` records. */
export interface Mark {
  readonly count: number;
  readonly hash: HashValue;
  /** The hash of the app's code. Absent up to 0.2.0. */
  readonly code?: string | undefined;
}

/** The value of an instance's key under `instances`. */
export interface Presence {
  readonly name: string;
  /** Its version of Quorate. Absent from 0.1.0. */
  readonly release?: string | undefined;
  /** The highest level that its release of Quorate supports. */
  readonly level: number;
  /** Those of its release, and the highest ones that its groups have reached. Absent from releases up to 0.3.0. */
  readonly formats?: Formats | undefined;
  readonly formatsInUse?: Formats | undefined;
  /** For each group that it runs, the versions of the state machine that it has, ascending. */
  readonly groups: readonly (readonly [group: number, versions: readonly number[]])[];
  /** The groups that have stopped there with an error. */
  readonly failedGroups?: readonly number[] | undefined;
  /** The groups whose conversion into pages need not wait for it. */
  readonly convertedGroups?: readonly number[] | undefined;
  /** The revision of the store when it started. */
  readonly startRevision?: number | undefined;
  readonly clock?: ShownClock | undefined;
}

/** See `store/node/instance-clocks.ts`. */
export interface ShownClock {
  /** Identifies the latest question of this instance. */
  readonly askedAtMs: number | undefined;
  readonly answers: readonly (readonly [writer: string, askedAtMs: number, wallMs: number])[];
}

export function encodeJson(
  value: Identity | Gate | readonly SnapshotInfo[] | Writers | Mark | Presence,
): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}

/** @throws CodedError ERR_FOREIGN_DATA, also for a format of a later release; so do the other decoders */
export function decodeIdentity(stored: Stored): Identity {
  const { format } = decodeJson(stored, fields({ format: integer() }));
  if (format === engineFormat || format === rowsFormat) return decodeJson(stored, identitySchema);
  const line = `${stored.key} has format ${format}, and this release of Quorate reads format ${engineFormat}`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { key: stored.key, found: format, expected: engineFormat });
}

export function decodeGate(stored: Stored): Gate {
  return decodeJson(stored, gateSchema);
}

export function decodeSnapshots(stored: Stored | undefined): readonly SnapshotInfo[] {
  return stored === undefined ? [] : decodeJson(stored, snapshotsSchema);
}

export function decodeWriters(stored: Stored): Writers {
  return decodeJson(stored, writersSchema);
}

export function decodeMark(stored: Stored): Mark {
  return decodeJson(stored, markSchema);
}

export function decodePresence(stored: Stored): Presence {
  return decodeJson(stored, presenceSchema);
}

export function encodeRecord(proposals: readonly Proposal[]): Uint8Array {
  return encodeValue(proposals.map(({ timeMs, payload }) => [timeMs, payload]));
}

/** The entries of a record, for a state that has applied the entries up to `after`. */
export function decodeRecord({ key, value }: Pick<Stored, 'key' | 'value'>, after: LogIndex): Entry[] {
  return decoded(key, () => recordSchema(decodeValue(value), 'record')).map(([timeMs, payload], at) => ({
    index: (after + 1 + at) as LogIndex,
    reign: 1 as Reign,
    timeMs,
    payload,
  }));
}

const recordSchema = list(tuple(finite, bytes(requestBytesMax)), requestBytesMax);
const identitySchema = fields<Identity>({
  format: integer(),
  id: text(64),
  etcdCluster: text(64),
  countFrom: integer(),
  state: oneOf('restoring', 'open', 'closed'),
  abandoned: optional(list(text(64), Number.MAX_SAFE_INTEGER)),
});
const gateSchema = fields<Gate>({
  firstVersion: integer(),
  state: oneOf('open', 'held', 'removed'),
  holder: optional(text(64)),
});
const snapshotsSchema = list(
  fields<SnapshotInfo>({
    place: fields<Place>({ count: integer(), revision: integer(), key: optional(text(1_024)) }),
    claim: integer(1),
    sizeBytes: integer(),
    sha256: text(64),
  }),
  2,
);
const writersSchema = fields<Writers>({
  after: integer(),
  through: integer(),
  last: list(tuple(text(1_024), integer()), writersMax),
});
const markSchema = fields<Mark>({ count: integer(), hash: hashValueSchema, code: optional(text(64)) });
const formatsSchema = fields<Formats>({
  level: integer(),
  services: integer(),
  database: integer(),
  actors: integer(),
});
const presenceSchema = fields<Presence>({
  formats: optional(formatsSchema),
  formatsInUse: optional(formatsSchema),
  release: optional(text(64)),
  name: text(1_024),
  level: integer(1),
  groups: list(tuple(integer(), list(integer(), 65_536)), 65_536),
  failedGroups: optional(list(integer(), 65_536)),
  convertedGroups: optional(list(integer(), 65_536)),
  startRevision: optional(integer()),
  clock: optional(
    fields<ShownClock>({
      askedAtMs: optional(finite),
      answers: list(tuple(text(64), finite, finite), 1_024),
    }),
  ),
});

/** Ignores other fields, so that a later release can add some while instances of this one still run. */
function fields<T>(schemas: { readonly [Name in keyof T]-?: Schema<T[Name]> }): Schema<T> {
  return (value, path) => {
    if (typeof value !== 'object' || value === null) throw schemaViolation(path, 'an object', value);
    const read = Object.entries<Schema<unknown>>(schemas).map(([name, schema]) => [
      name,
      schema(Reflect.get(value, name) ?? null, `${path}.${name}`),
    ]);
    return Object.fromEntries(read) as T;
  };
}

function oneOf<const Word extends string>(...words: readonly Word[]): Schema<Word> {
  return (value, path) => {
    const word = words.find((one) => one === value);
    if (word === undefined) throw schemaViolation(path, words.join(' or '), value);
    return word;
  };
}

function decodeJson<T>({ key, value }: Stored, schema: Schema<T>): T {
  return decoded(key, () => schema(JSON.parse(Buffer.from(value).toString()), 'value'));
}

function decoded<T>(key: string, decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    const line = `the key ${key} in the store was not written by Quorate: ${messageOf(cause)}`;
    throw new CodedError('ERR_FOREIGN_DATA', line, { key }, { cause });
  }
}
