/**
 * The latest changes, as replicated state. Each has a position, counted from 1, which is the same on every replica: so a
 * watcher can resume from its position on any replica, without losing or duplicating a change.
 */
import { NotYet } from '@quorate/consensus';
import {
  type ChangePage,
  type ChangeRow,
  changeOverheadBytes,
  type HistoryLimits,
  type HistoryName,
  type Progress,
  type Refusal,
  refusal,
  type Selector,
} from '../format/message.ts';
import { type StoredValue, sizeOf } from '../format/value.ts';
import { HistorySegment } from './history-segment.ts';
import type { MachineContext } from './machine-context.ts';
import { PrefixFloors } from './prefix-floors.ts';

export const defaultHistoryLimits: HistoryLimits = { changesMax: 100_000, bytesMax: 32 * 2 ** 20 };

/** For each of so many shards: less than for one, since a node carries many, and enough for one that gets most writes. */
export function historyLimitsOf(shards: number): HistoryLimits {
  const { changesMax, bytesMax } = defaultHistoryLimits;
  return {
    changesMax: Math.ceil(changesMax / Math.min(shards, 8)),
    bytesMax: Math.ceil(bytesMax / Math.min(shards, 4)),
  };
}

const pageChangesMax = 4_096;
const pageBytesMax = 2 ** 20;
/**
 * Whenever this share of the history is new, every client that watches is told how far it is. A watch whose keys have not
 * changed can then resume under a leader that has not followed its prefix.
 */
const progressShare = 1 / 8;

/** A trim can end slow watches, so it has to free at least about this share of the limit. */
const trimShareMin = 1 / 16;
/** About what a change takes in the heap besides the bytes of its key and value. */
const changeHeapBytes = 128;
/** The same for a snapshot. */
const changeSavedBytes = 16;

export class History {
  #limits: HistoryLimits;
  readonly #context: MachineContext;
  readonly #keyTopic: string;
  readonly #progressTopic: string;
  /** The oldest first. The first may begin with changes that count as dropped. */
  readonly #segments: HistorySegment[] = [];
  readonly #prefixFloors = new PrefixFloors();
  /** The position of the newest change that was dropped. */
  #floor = 0;
  #end = 0;
  #bytes = 0;
  #progressPosition = 0;
  #bytesSinceProgress = 0;

  constructor(name: HistoryName, context: MachineContext, limits: HistoryLimits) {
    this.#context = context;
    this.#limits = limits;
    this.#keyTopic = `${name}/`;
    this.#progressTopic = `progress/${name}`;
  }

  get limits(): HistoryLimits {
    return this.#limits;
  }

  /** Lowers the limits, from the next change on. */
  limit({ changesMax, bytesMax }: HistoryLimits): void {
    const present = this.#limits;
    this.#limits = {
      changesMax: Math.min(changesMax, present.changesMax),
      bytesMax: Math.min(bytesMax, present.bytesMax),
    };
  }

  /** The oldest position after which all changes are kept. */
  get floor(): number {
    return this.#floor;
  }

  /** The position of the newest change, after which a watch of this prefix begins. */
  startFor(prefix: string): number {
    this.#prefixFloors.floorOf([prefix, false], this.#floor);
    return this.#end;
  }

  /** @param value undefined for a deletion */
  record(key: string, revision: number, value: StoredValue | undefined): void {
    const { changesMax, bytesMax } = this.#limits;
    const bytes = key.length + sizeOf(value);
    this.#openSegment().push(key, revision, value, bytes);
    this.#end += 1;
    this.#bytes += bytes;
    this.#bytesSinceProgress += bytes;
    while (this.#end - this.#floor > changesMax || this.#bytes > bytesMax) this.#dropOldest();
    this.#context.entry.notify(this.#keyTopic + key);
    const isProgressDue =
      this.#end - this.#progressPosition >= progressShare * changesMax ||
      this.#bytesSinceProgress >= progressShare * bytesMax;
    if (isProgressDue) this.#tellProgress();
  }

  /** For clients that do not ask for `progressAfter`: it also answers when only other keys have changed. */
  changesAfter(position: number, prefix: string): ChangePage | Refusal | NotYet {
    const answer = this.changesOf([prefix, false], position, null);
    return answer instanceof NotYet ? new NotYet(this.#progressTopic, ...answer.topics) : answer;
  }

  /** @param bytesMax null for a full page, which has at least one change however large that is */
  changesOf(selector: Selector, position: number, bytesMax: number | null): ChangePage | Refusal | NotYet {
    const [prefix, isExact] = selector;
    if (position < this.#prefixFloors.floorOf(selector, this.#floor)) {
      const line =
        'the watch is too far behind: its next changes are no longer kept. Watch anew with { initial: true }';
      return refusal('ERR_COMPACTED', line, { oldest: String(this.#floor) });
    }
    const rows: ChangeRow[] = [];
    let bytes = 0;
    for (const segment of this.#segments) {
      if (segment.end <= position) continue;
      for (const row of segment.rowsBetween(position, this.#end, prefix)) {
        if (isExact && row[1] !== prefix) continue;
        bytes += segment.bytesAt(row[0]);
        if (bytesMax !== null && bytes + (rows.length + 1) * changeOverheadBytes > bytesMax)
          return { rows, through: row[0] - 1, hasMore: true };
        rows.push(row);
        if (rows.length === pageChangesMax || bytes >= pageBytesMax) return { rows, through: row[0] };
      }
    }
    if (rows.length > 0 || position < this.#progressPosition || bytesMax === 0)
      return { rows, through: this.#end };
    const topic = this.#keyTopic + prefix;
    return new NotYet(isExact ? topic : { prefix: topic });
  }

  /** One answer lets a client advance all of its watches that none of the keys concerns. */
  progressAfter(position: number, keysMax: number): Progress | NotYet {
    if (position >= this.#progressPosition) return new NotYet(this.#progressTopic);
    if (position < this.#floor || this.#end - position > keysMax) return [this.#end, null];
    const keys = new Set<string>();
    let bytes = 0;
    for (const segment of this.#segments) {
      for (const key of segment.keysAfter(position)) {
        if (!keys.has(key)) bytes += key.length;
        keys.add(key);
      }
      if (bytes > pageBytesMax) return [this.#end, null];
    }
    return [this.#end, [...keys]];
  }

  /**
   * The middle of the history, if dropping the older half is worthwhile. One change of each segment is examined.
   * @param isCurrent whether the store still holds the key and value of a change, so that dropping it frees neither
   */
  trimPosition(isCurrent: (key: string, revision: number) => boolean): number | undefined {
    const spare = this.#segments.filter((segment) => {
      const [last] = segment.rowsBetween(segment.end - 1, segment.end, '');
      return last !== undefined && !isCurrent(last[1], last[2]);
    });
    const count = this.#end - this.#floor;
    const spareBytes = ((this.#bytes + count * changeHeapBytes) * spare.length) / this.#segments.length;
    const isWorthwhile = count > 1 && spareBytes >= trimShareMin * this.#limits.bytesMax;
    return isWorthwhile ? this.#floor + Math.ceil(count / 2) : undefined;
  }

  /**
   * Where to trim so that half of `bytesMax` remains in a snapshot, if the history takes more than `bytesMax` there.
   * Unlike the heap, a snapshot has a second copy of the values that are still current, so every change counts.
   */
  trimPositionFor(bytesMax: number): number | undefined {
    const count = this.#end - this.#floor;
    if (count <= 1 || this.#bytes + count * changeSavedBytes <= bytesMax) return undefined;
    let [position, bytes] = [this.#end, 0];
    for (let at = this.#segments.length - 1; ; position--) {
      if (this.#segments[at - 1]?.end === position) at--;
      bytes += (this.#segments[at] as HistorySegment).bytesAt(position) + changeSavedBytes;
      if (bytes > bytesMax / 2) return position;
    }
  }

  /** The last change stays, because a snapshot takes the position of the history from its rows. */
  trim(through: number): void {
    while (this.#floor < Math.min(through, this.#end - 1)) this.#dropOldest();
    this.#tellProgress();
  }

  /** Drops all changes, and continues after `position`. A watcher with an earlier cursor has to start over. */
  skipTo(position: number): void {
    this.#segments.length = 0;
    this.#bytes = 0;
    this.#end = Math.max(this.#end, position);
    this.#floor = this.#end;
  }

  /** As of this call: segments only grow. */
  rows(): Iterable<ChangeRow> {
    return rowsOf([...this.#segments], this.#floor, this.#end);
  }

  /**
   * For a backup: a change without a key or value, which the restore drops. It keeps the position, because a restored
   * history that began below an old cursor would accept that cursor and skip changes.
   */
  positionRows(): readonly ChangeRow[] {
    return this.#end === 0 ? [] : [[this.#end, '', 0]];
  }

  /** The value is kept, so it must not be a view of a larger buffer. */
  add([position, key, revision, value]: ChangeRow): void {
    if (this.#segments.length === 0) [this.#floor, this.#end] = [position - 1, position - 1];
    this.record(key, revision, value);
  }

  #openSegment(): HistorySegment {
    const last = this.#segments[this.#segments.length - 1];
    if (last !== undefined && !last.isFull) return last;
    const next = new HistorySegment(this.#end);
    this.#segments.push(next);
    return next;
  }

  #dropOldest(): void {
    const oldest = this.#segments[0] as HistorySegment;
    this.#floor += 1;
    this.#bytes -= oldest.bytesAt(this.#floor);
    this.#prefixFloors.dropped(oldest.keyAt(this.#floor), this.#floor);
    if (oldest.end === this.#floor) this.#segments.shift();
  }

  #tellProgress(): void {
    this.#progressPosition = this.#end;
    this.#bytesSinceProgress = 0;
    this.#context.entry.notify(this.#progressTopic);
  }
}

function* rowsOf(segments: readonly HistorySegment[], floor: number, end: number): Generator<ChangeRow> {
  for (const segment of segments) yield* segment.rowsBetween(floor, end, '');
}
