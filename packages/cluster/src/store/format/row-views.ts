/** What readers and operators see of actors in rows. `actor-rows.ts` has the rounds, and the rules for errors. */
import type { ActorTotals } from '@quorate/consensus/format/node-message';
import type {
  CommitMark,
  FollowedPages,
  IndexHeads,
  IndexPage,
  IndexRange,
  IndexScan,
  ScannedActors,
} from './row-indexes.ts';

/** A string with one character for each byte. */
type Bytes = string;

/** An actor as its table holds it. */
export interface ActorRow {
  /** It changes with every write, and is never 0. */
  readonly version: number;
  readonly tag: number;
  /** It changes with the state or a collection. */
  readonly revision: number;
  readonly migrations: number;
  readonly timers: Bytes;
  readonly state: Bytes;
}

export interface WantedActor {
  readonly id: Bytes;
  readonly ranges?:
    | readonly (readonly [name: Bytes, from: Bytes, until: Bytes, isReverse: boolean, limit: number])[]
    | undefined;
  readonly wantsSizes?: boolean;
}

/** The number of an empty collection is 0. */
export type ShownSlice = readonly [
  entries: readonly (readonly [key: Bytes, value: Bytes])[],
  mayHaveMore: boolean,
  size: number,
  collection: number,
];

export interface ShownRow {
  readonly row: ActorRow;
  readonly sizes: readonly (readonly [name: Bytes, size: number])[];
  readonly slices: readonly ShownSlice[];
}

export type ShownMessage = readonly [
  number: number,
  body: Bytes,
  error: Bytes | null,
  attempts: number,
  retryAtMs: number | null,
];

export interface PendingRows {
  readonly createdAtMs: number;
  /** A new job has yet to get its final number. */
  readonly jobs: readonly (readonly [number: number, reply: Bytes, isNew: boolean])[];
  readonly hasMoreJobs: boolean;
  readonly timers: Bytes;
  readonly stuck: readonly ShownMessage[];
  readonly messages: readonly ShownMessage[];
}

/** Each answer is linearizable, and from one snapshot. A removed kind gives `ERR_NOT_FOUND`. */
export interface RowViews {
  /**
   * Answers for the first of the wanted actors, and at least for one.
   * @param room the slices of an actor end at `bytesMax`, and an entry counts for `entryBytes` more than its key and value
   */
  actors(
    kind: number,
    wanted: readonly WantedActor[],
    room: { readonly bytesMax: number; readonly entryBytes: number },
  ): Promise<readonly (ShownRow | null)[]>;
  /** The next ones by their numbers. With `id`, those to that actor, and those from it within its definition. */
  messages(
    kind: number,
    after: number,
    id: Bytes | undefined,
    isStuck: boolean,
  ): Promise<readonly ShownMessage[]>;
  pending(kind: number, id: Bytes, afterJob: number, wantsMessages: boolean): Promise<PendingRows>;
  /** The time in the name of the outbox, and the actor that awaits the job. */
  owner(kind: number, job: number): Promise<readonly [createdAtMs: number, id: Bytes | null]>;
  /** Null if the routines are too old for indexes. The next four need newer ones. */
  indexHeads(kind: number): Promise<IndexHeads | null>;
  /** Answers for the first of the ranges, and at least for one. Null stands for an index that is incomplete. */
  indexPages(kind: number, ranges: readonly IndexRange[]): Promise<(IndexPage | null)[]>;
  /** As `indexPages`, for a reader that keeps counts. */
  followPages(
    kind: number,
    ranges: readonly (IndexRange & { readonly isKept: boolean })[],
    since: CommitMark | null,
  ): Promise<FollowedPages>;
  scanActors(kind: number, scan: IndexScan): Promise<ScannedActors>;
  /** Calls `onChange` once it is in force, and when an actor may have entered or left the range. @returns a function that stops it */
  watchIndex(kind: number, range: IndexRange, onChange: () => void): () => void;
  totals(kind: number): Promise<ActorTotals>;
  /** Calls `onChange` when the actor may have another revision, or the kind has ended. @returns a function that stops it */
  watch(kind: number, id: Bytes, revision: number, onChange: () => void): () => void;
  /** Like `RowHost.ended`, and it also aborts when this instance learns that the kind was removed. */
  endOf(kind: number): AbortSignal;
}
