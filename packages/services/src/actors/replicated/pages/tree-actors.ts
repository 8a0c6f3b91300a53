/** The actors of a group in a tree. It behaves as `ActorTable` does, and has the same digest. */
import { type Actor, noTimers } from '../../actor.ts';
import type { PackedState } from '../../packed-state.ts';
import {
  type ActorRow,
  type Actors,
  changesRevision,
  restoredActor,
  type StoredActor,
  stored,
} from '../actor-table.ts';
import { BusyRows } from './busy-rows.ts';
import { type Bytes, fromU32, u32 } from './bytes.ts';
import { packRow, unpackRow } from './rows.ts';
import type { TreeShelves } from './shelves.ts';
import { TimerIndex } from './timer-index.ts';

/** A stored format: the length of this as a u32, this in MessagePack, and then the state. No entry has the tag 0. */
type Head = [
  revision: number,
  checksum: number,
  timers: Actor['timers'],
  tag: number,
  migrations: number,
  owned: Actor['owned'] | null,
];

const objectBytes = 200;
/** For a timer or a collection, with its name. */
const itemBytes = 120;

export class TreeActors implements Actors {
  lastRevision = 0;
  readonly timers: TimerIndex;
  readonly #counts: { size: number; withTimers: number; checksum: number };
  readonly #rows: BusyRows<StoredActor>;
  /** `put` compares lists by identity, so it has to get the very actor that its caller has just read. */
  #recentId = '';
  #recent: StoredActor | undefined;

  constructor(shelves: TreeShelves) {
    this.timers = new TimerIndex(shelves);
    this.#counts = shelves.tally('actors', { size: 0, withTimers: 0, checksum: 0 });
    this.#rows = new BusyRows<StoredActor>(shelves, { encode, decode, heapBytesOf });
  }

  get size(): number {
    return this.#counts.size;
  }

  get sizeWithTimers(): number {
    return this.#counts.withTimers;
  }

  get digest(): string {
    return `${this.lastRevision} ${this.#counts.checksum}`;
  }

  get nextToWake(): Actors['nextToWake'] {
    return this.timers.next;
  }

  dueBy(nowMs: number, fromId = ''): Generator<string> {
    return this.timers.dueBy(nowMs, fromId, fromId === '' ? undefined : this.get(fromId));
  }

  withFailedTimers(): Generator<string> {
    return this.timers.withFailedTimers();
  }

  setAside(id: string): void {
    this.timers.setAside(id, this.get(id));
  }

  takeUp(id: string): void {
    this.timers.takeUp(id, this.get(id));
  }

  takeUpAll(): void {
    this.timers.takeUpAll();
  }

  get(id: string): StoredActor | undefined {
    // A client can send any value as an id.
    if (id !== this.#recentId) this.#recent = typeof id === 'string' ? this.#rows.get(id) : undefined;
    this.#recentId = id;
    return this.#recent;
  }

  range(from = ''): Iterable<[string, StoredActor]> {
    return this.#rows.range(from);
  }

  put(id: string, actor: Actor | undefined): boolean {
    const before = this.get(id);
    const hasChanged = changesRevision(before, actor);
    const revision = hasChanged ? ++this.lastRevision : (before?.revision ?? 0);
    this.replace(id, actor && stored(actor, revision));
    return hasChanged;
  }

  restoreRow(row: ActorRow): void {
    this.replace(row[0], restoredActor(row));
  }

  /** Like `put`, for an actor that has its revision. */
  replace(id: string, after: StoredActor | undefined): void {
    const before = this.get(id);
    this.#store(id, before, after);
    if (before?.timers !== after?.timers) this.timers.replace(id, before, after);
  }

  /** For an actor that is not in the tree yet. The caller adds it to `timers`, which is faster in their order. */
  addUnscheduled(id: string, actor: StoredActor): void {
    this.#store(id, undefined, actor);
    this.timers.noteFailure(id, undefined, actor);
  }

  #store(id: string, before: StoredActor | undefined, after: StoredActor | undefined): void {
    const counts = this.#counts;
    if (after === undefined) this.#rows.delete(id);
    else if (before === undefined) this.#rows.add(id, after);
    else this.#rows.update(id, after);
    if (id === this.#recentId) this.#recent = after;
    counts.size += Number(after !== undefined) - Number(before !== undefined);
    counts.withTimers += Math.sign(after?.timers.length ?? 0) - Math.sign(before?.timers.length ?? 0);
    counts.checksum ^= (before?.checksum ?? 0) ^ (after?.checksum ?? 0);
  }
}

function encode({ revision, checksum, timers, mark, owned, state }: StoredActor): Bytes {
  const head: Head = [revision, checksum, timers, mark?.[0] ?? 0, mark?.[1] ?? 0, owned ?? null];
  const packed = packRow(head);
  return u32(packed.length) + packed + state;
}

function decode(row: Bytes): StoredActor {
  const stateAt = 4 + fromU32(row, 0);
  const head = unpackRow<Head>(row.slice(4, stateAt));
  const { 0: revision, 1: checksum, 2: timers, 3: tag, 4: migrations, 5: owned } = head;
  return {
    state: row.slice(stateAt) as PackedState,
    timers: timers.length === 0 ? noTimers : timers,
    mark: tag === 0 ? undefined : [tag, migrations],
    owned: owned ?? undefined,
    revision,
    checksum,
  };
}

function heapBytesOf({ state, timers, owned }: Actor): number {
  return objectBytes + state.length + itemBytes * (timers.length + (owned?.length ?? 0));
}
