/**
 * Passes what was read from the log to the apply queue, one record at a time. So the replica sees the state between two
 * records, which is where marks and snapshots are taken.
 */

import { ApplyQueue } from '@quorate/consensus/replica/apply-queue';
import type { WaitingClients } from '@quorate/consensus/replica/clients';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { TimeSlices } from '@quorate/consensus/state/time-slices';
import { type Clock, CodedError } from '@quorate/core';
import { decodeRecord, logStart, type Place } from '../format/values.ts';
import { passBreaks } from '../log/breaks.ts';
import type { Prefix } from '../log/open-prefix.ts';
import type { LoadedSnapshot } from '../log/read-log.ts';
import type { LogItem, LogReader } from './shared-log.ts';

/** The state after a record or a snapshot. */
export interface Reached {
  readonly place: Place;
  /** Whether this instance has written the record. */
  readonly isOwn: boolean;
  /** How much the record counts towards the next snapshot; 0 for a snapshot. */
  readonly weightBytes: number;
}

export interface RecordFeedParts {
  readonly clock: Clock;
  readonly state: ReplicatedState;
  readonly prefix: Prefix;
  readonly clients: WaitingClients;
  /** Records of this weight may wait to be applied. */
  readonly waitingBytesMax: number;
  readonly replica: {
    reached(reached: Reached): void;
    /** Gets the other items, once everything before them is in the state. */
    handle(item: LogItem & { readonly type: 'mark' | 'joined' }): void;
    /** The state may be read. It may be in the middle of a record. */
    readable(): void;
    fail(error: unknown): void;
  };
}

interface Queued {
  readonly item: LogItem;
  readonly addedAtMs: number;
}

/** A small record costs the store, and a start, much more than its bytes. */
const recordBytesMin = 1_024;

export class RecordFeed implements LogReader {
  readonly applyQueue: ApplyQueue<LoadedSnapshot>;
  readonly #parts: RecordFeedParts;
  /** Two stacks make a queue: items are added to the first, and taken from the end of the second. */
  #added: Queued[] = [];
  #next: Queued[] = [];
  /** When the item that was taken last had been added. */
  #takenAddedAtMs = 0;
  #waitingBytes = 0;
  #reached: Reached = { place: logStart, isOwn: false, weightBytes: 0 };
  /** What the apply queue is working on, and the index that the state has afterwards. */
  #applying: (Reached & { index: number }) | undefined;
  #roomMade: (() => void) | undefined;
  #isScheduled = false;
  #isRunning = false;
  #isStopped = false;

  constructor(parts: RecordFeedParts) {
    const { clock, state, clients, replica } = parts;
    this.#parts = parts;
    this.applyQueue = new ApplyQueue({
      clock,
      state,
      clients,
      divergence: { applied: () => undefined },
      keeper: { applied: () => undefined },
      replica: {
        restore: ({ chunks }) => state.restore(chunks),
        sealed: () => undefined,
        readable: () => this.#run(),
        fail: (error) => replica.fail(error),
      },
    });
  }

  /** The last record that is completely in the state. */
  get reached(): Reached {
    return this.#reached;
  }

  /** Whether the state is exactly that after `reached`. */
  get isSettled(): boolean {
    return this.#applying === undefined && !this.#isStopped;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** For how long the oldest item has been waiting to be applied. */
  get waitingForMs(): number {
    const sinceMs =
      this.#applying === undefined ? (this.#next.at(-1) ?? this.#added[0])?.addedAtMs : this.#takenAddedAtMs;
    return sinceMs === undefined ? 0 : this.#parts.clock.nowMs() - sinceMs;
  }

  get isFull(): boolean {
    return this.#waitingBytes > this.#parts.waitingBytesMax;
  }

  room(): Promise<void> {
    return new Promise((resolve) => {
      this.#roomMade = resolve;
      this.#offerRoom();
    });
  }

  add(item: LogItem): void {
    if (this.#isStopped) return;
    this.#added.push({ item, addedAtMs: this.#parts.clock.nowMs() });
    if (item.type === 'record') this.#waitingBytes += weightOf(item.record.value);
    this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
    this.applyQueue.stop();
    [this.#added, this.#next, this.#waitingBytes] = [[], [], 0];
    this.#offerRoom();
  }

  #offerRoom(): void {
    if (this.#waitingBytes > this.#parts.waitingBytesMax / 2) return;
    this.#roomMade?.();
    this.#roomMade = undefined;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#parts.clock.defer(() => {
      this.#isScheduled = false;
      this.#run();
    });
  }

  #run(): void {
    // The apply queue calls back before `entries` returns.
    if (this.#isRunning || this.#isStopped) return;
    const { clock, replica } = this.#parts;
    const slices = new TimeSlices(clock);
    this.#isRunning = true;
    try {
      while (this.#settle()) {
        if (this.#next.length === 0) [this.#next, this.#added] = [this.#added.reverse(), []];
        const queued = slices.isOver ? undefined : this.#next.pop();
        if (queued === undefined) break;
        this.#takenAddedAtMs = queued.addedAtMs;
        this.#take(queued.item);
      }
      if (this.isSettled && this.#next.length > 0) this.#schedule();
      this.#offerRoom();
      if (this.applyQueue.isReadable) replica.readable();
    } catch (error) {
      replica.fail(error);
    } finally {
      this.#isRunning = false;
    }
  }

  /** @returns whether the next item may be taken */
  #settle(): boolean {
    const { state, replica } = this.#parts;
    const applying = this.#applying;
    if (applying !== undefined && this.applyQueue.isReadable && state.appliedIndex >= applying.index) {
      this.#applying = undefined;
      this.#reached = applying;
      this.#waitingBytes -= applying.weightBytes;
      replica.reached(applying);
    }
    return this.isSettled;
  }

  #take(item: LogItem): void {
    const { state, prefix, replica } = this.#parts;
    if (item.type === 'record') {
      const { value, ...place } = item.record;
      // Without a snapshot, a module that lacks the first version has only created a stand-in.
      if (place.count === 1 && state.lacksVersion)
        throw new CodedError(
          'ERR_FOREIGN_DATA',
          `the log begins under version ${state.version} of the state machine, which this release lacks`,
          {},
        );
      passBreaks(prefix, state, place.revision);
      const entries = decodeRecord(item.record, state.appliedIndex);
      const index = state.appliedIndex + entries.length;
      this.#applying = { place, isOwn: item.isOwn, weightBytes: weightOf(value), index };
      this.applyQueue.entries(entries, state.epoch.number);
    } else if (item.type === 'snapshot') {
      const { place } = item.snapshot;
      passBreaks(prefix, state, place.revision);
      const applying = { place, isOwn: false, weightBytes: 0, index: Number.POSITIVE_INFINITY };
      this.#applying = applying;
      this.applyQueue.install(item.snapshot, () => {
        applying.index = 0;
      });
    } else replica.handle(item);
  }
}

function weightOf(record: Uint8Array): number {
  return Math.max(record.byteLength, recordBytesMin);
}
