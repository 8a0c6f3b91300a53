/**
 * Takes snapshots of this replica's state, so that the log can drop old entries.
 *
 * The order makes it safe: the snapshot becomes a durable file, then the log names it, and only then may the log drop
 * entries, up to the snapshot before. A crash in between leaves an unused file and a log that still has everything.
 */
import type { Clock } from '@quorate/core';
import type { SnapshotStore, WriteAheadLog } from '@quorate/storage';
import type { LogIndex } from '../../protocol.ts';
import type { ReplicatedState } from '../replicated-state.ts';
import { SnapshotPace } from './snapshot-pace.ts';
import { type SnapshotPlace, saveSnapshot, saveTriedSnapshot } from './state-file.ts';

export interface SnapshotKeeperOptions {
  readonly group: number;
  readonly state: ReplicatedState;
  readonly snapshots: SnapshotStore;
  readonly log: WriteAheadLog;
  /** The newest snapshot that the log names; undefined for none. */
  readonly countsFrom: SnapshotPlace | undefined;
  /** The last entry that is in the state at the start. */
  readonly standsAt: SnapshotPlace | undefined;
  /** Default: snapshots are always allowed. */
  readonly saving?: { readonly allowsSnapshots: boolean } | undefined;
  /** Payload bytes applied between two snapshots. */
  readonly everyBytes: number;
  readonly clock: Pick<Clock, 'nowMs' | 'after' | 'defer'>;
  /** How long to wait after a snapshot that could not be written, so that a full disk is not filled again and again. */
  readonly pauseMs: number;
  /** A state that is saved in one piece blocks the node meanwhile. If that takes longer than this, a warning says so. */
  readonly standstillMsMax: number;
  /** How long commands may wait for a state that comes in parts. The node does everything else meanwhile. */
  readonly waitMsMax: number;
  readonly replica: {
    readonly applyQueue: { holdUntil(drawn: Promise<unknown>): void };
    /** Told when a snapshot of the own state is durable and named in the log. */
    readonly exchange: { taken(): void };
    /** The log may drop the entries up to `place`, in its epoch and all earlier ones. */
    compacted(place: SnapshotPlace): void;
  };
  readonly warn: (message: string, error: unknown) => void;
}

/** For each node, by its log: the payload bytes that all of its groups have applied since their snapshots. */
const backlogs = new WeakMap<WriteAheadLog, { bytes: number }>();

/** However many groups a node has, none is saved more often than after this part of `everyBytes`, or these bytes. */
const earlyShareMin = 1 / 32;
const earlyBytesMin = 64 * 1024;

/** To apply a command again takes about as long as to read so many bytes of the log. */
const bytesPerCommand = 128;
/** To read and apply an entry takes about as long as so many commands in it. */
const commandsPerEntry = 32;
const manyCommandsMin = 2 ** 19;
/** A snapshot for many commands adds at most this share to what the log has written for them. */
const manyCommandsShareMax = 1 / 8;

export class SnapshotKeeper {
  readonly #backlog: { bytes: number };
  readonly #options: SnapshotKeeperOptions;
  #countsFrom: SnapshotPlace | undefined;
  #lastApplied: SnapshotPlace | undefined;
  /** The last entry that was no no-op. */
  #changedAt = 0 as LogIndex;
  #bytesSince = 0;
  /** Where the last snapshot was begun, even if it failed. */
  #begunAt = 0;
  #isWriting = false;
  #written: Promise<void> = Promise.resolve();
  #isWanted = false;
  #isStopped = false;
  #notBeforeMs = Number.NEGATIVE_INFINITY;

  constructor(options: SnapshotKeeperOptions) {
    this.#options = options;
    this.#backlog = backlogs.get(options.log) ?? { bytes: 0 };
    backlogs.set(options.log, this.#backlog);
    this.#countsFrom = options.countsFrom;
    this.#lastApplied = options.standsAt;
  }

  /** What the newest own or received snapshot holds. */
  get newest(): SnapshotPlace | undefined {
    return this.#countsFrom;
  }

  /** The last entry that has changed the state, unless a snapshot holds it. */
  get unsaved(): LogIndex | undefined {
    return this.#changedAt > (this.#countsFrom?.index ?? 0) ? this.#changedAt : undefined;
  }

  /** An entry with so many bytes of payload is in the state. */
  applied(place: SnapshotPlace, payloadBytes: number): void {
    this.#lastApplied = place;
    if (payloadBytes > 0) this.#changedAt = place.index;
    this.#count(payloadBytes);
  }

  /** A received snapshot is the newest now. The record that names it in the log is being written. */
  countsFrom(place: SnapshotPlace): void {
    this.#countsFrom = place;
    this.#lastApplied = place;
    this.#count(-this.#bytesSince);
  }

  /** Takes a snapshot as soon as possible, unless a whole file holds the present state already. */
  want(): void {
    this.#isWanted = true;
    this.takeIfDue();
  }

  /** Resolves when no file is being written. */
  get written(): Promise<void> {
    return this.#written;
  }

  stop(): void {
    this.#isStopped = true;
    this.#count(-this.#bytesSince);
  }

  /** Begins a snapshot if enough was applied since the last one. To be called between two entries. */
  takeIfDue(): void {
    const { clock, everyBytes, pauseMs, state, warn } = this.#options;
    if (state.isMigrating) return;
    const isDue =
      this.#isWanted ||
      state.isSnapshotOutdated ||
      this.#bytesSince >= everyBytes ||
      this.#isDueEarly() ||
      this.#isDueByCommands();
    if (this.#isWriting || this.#isStopped || !isDue || clock.nowMs() < this.#notBeforeMs) return;
    const place = this.#options.saving?.allowsSnapshots === false ? undefined : this.#placeToTake();
    if (place === undefined) return;
    const pace = this.#newPace();
    this.#isWriting = true;
    this.#isWanted = false;
    this.#begunAt = place.index;
    state.noteSaving();
    this.#count(-this.#bytesSince);
    this.#written = this.#write(place, pace).then(
      () => {
        this.#isWriting = false;
      },
      (error: unknown) => {
        // The log still has everything, so the next one is due after as many bytes again, or when one is wanted.
        this.#isWriting = false;
        this.#notBeforeMs = clock.nowMs() + pauseMs;
        if (!this.#isStopped) warn(`the snapshot at ${place.index} could not be written`, error);
      },
    );
  }

  /** Saves the state of a replica that has stopped, if it has changed since the newest snapshot. */
  async takeLast(): Promise<void> {
    const { group, state, snapshots, log, replica, warn } = this.#options;
    await this.#written;
    const [place, previous] = [this.#lastApplied, this.#countsFrom];
    if (place === undefined || this.unsaved === undefined) return;
    try {
      if (!(await saveTriedSnapshot(snapshots, { group, ...place }, state))) return;
    } catch (error) {
      return warn(`the snapshot at ${place.index} could not be written`, error);
    }
    await new Promise<void>((resolve) =>
      log.append([{ type: 'snapshot', group, ...place, replaces: 'earlier-snapshot' }], resolve),
    );
    if (previous === undefined) return;
    replica.compacted(previous);
    await this.#remove(previous);
  }

  /** Removes the snapshots older than `oldestNeeded`: no record on the disk may still name them. */
  prune(oldestNeeded: SnapshotPlace): void {
    void this.#remove(oldestNeeded);
  }

  #remove({ epoch, index }: SnapshotPlace): Promise<void> {
    const { snapshots, group, warn } = this.#options;
    return snapshots
      .prune({ group, epoch, index })
      .catch((error: unknown) => warn('old snapshots could not be removed', error));
  }

  /**
   * Entries stay in memory until a snapshot, so the groups of a node share a budget. Beyond it, a group is saved as soon as
   * that frees more than it writes.
   */
  #isDueEarly(): boolean {
    const { everyBytes, snapshots, group } = this.#options;
    if (this.#backlog.bytes < 2 * everyBytes) return false;
    return (
      this.#bytesSince >=
      Math.max(earlyShareMin * everyBytes, earlyBytesMin, snapshots.latest(group)?.sizeBytes ?? 0)
    );
  }

  /** Millions of small commands fit into `everyBytes`, and a start after a crash would apply all of them again. */
  #isDueByCommands(): boolean {
    const { everyBytes, snapshots, group, state } = this.#options;
    const entries = state.appliedIndex - Math.max(this.#begunAt, this.#countsFrom?.index ?? 0);
    const commands = Math.max(state.unsavedCommands, entries * commandsPerEntry);
    if (commands < Math.max(manyCommandsMin, everyBytes / bytesPerCommand)) return false;
    return (snapshots.latest(group)?.sizeBytes ?? 0) <= manyCommandsShareMax * this.#bytesSince;
  }

  #count(bytes: number): void {
    this.#bytesSince += bytes;
    this.#backlog.bytes += bytes;
  }

  /** Where the state stands, if no whole file holds as much. */
  #placeToTake(): SnapshotPlace | undefined {
    const { group, state, snapshots } = this.#options;
    const place = this.#lastApplied;
    const countsFrom = this.#countsFrom;
    if (place === undefined || countsFrom === undefined || place.index > countsFrom.index) return place;
    // The newest file may have been found damaged. Then it is written anew under the same name, if the state is still the
    // same; while a received snapshot is being restored, it is not yet.
    const isHeld = (snapshots.latest(group)?.index ?? 0) >= countsFrom.index;
    return isHeld || state.appliedIndex !== countsFrom.index ? undefined : countsFrom;
  }

  /** Entries stay in memory until the snapshot is written, so it hurries when the next one is half due. */
  #newPace(): SnapshotPace {
    const { clock, state, everyBytes } = this.#options;
    const wasWanted = this.#isWanted;
    const isUrgent = (): boolean =>
      wasWanted || this.#isWanted || this.#isStopped || this.#bytesSince >= everyBytes / 2;
    return new SnapshotPace({ clock, state, isUrgent });
  }

  async #write(place: SnapshotPlace, pace: SnapshotPace): Promise<void> {
    const { group, snapshots, log, replica } = this.#options;
    const { epoch, index, reign } = place;
    await saveSnapshot(snapshots, { group, epoch, index, reign }, this.#draw(), pace);
    const previous = this.#countsFrom;
    // A snapshot that was received meanwhile holds more, and the log names that one.
    if (this.#isStopped || index < (previous?.index ?? 0)) return;
    if (index === previous?.index) return replica.exchange.taken();
    this.#countsFrom = place;
    log.append([{ type: 'snapshot', group, epoch, index, reign, replaces: 'earlier-snapshot' }], () => {
      replica.exchange.taken();
      // The previous snapshot stays, with the entries since: they give the same state if the new file is damaged, and a
      // follower that lacks only a few entries can be sent those.
      if (previous === undefined) return;
      replica.compacted(previous);
      this.prune(previous);
    });
  }

  /** The present state, as bytes. */
  #draw(): AsyncIterable<Uint8Array> {
    const { clock, state, standstillMsMax, waitMsMax, replica, warn } = this.#options;
    const beganMs = clock.nowMs();
    const chunks = state.snapshot();
    const tookMs = Math.round(clock.nowMs() - beganMs);
    if (tookMs > standstillMsMax)
      warn(
        `saving the state in one piece stopped this node for ${tookMs} ms; a SnapshotMap does not`,
        undefined,
      );
    if (chunks.isFixed) return chunks;
    const ahead = new SnapshotAhead(chunks, clock, waitMsMax);
    replica.applyQueue.holdUntil(ahead.drawn);
    void ahead.drawn.then((pace) => {
      const waitedMs = Math.round(clock.nowMs() - beganMs);
      if (pace === 'in time' && waitedMs <= standstillMsMax) return;
      const rest =
        pace === 'in time' ? '' : ' and wait no longer: if one comes before the last part, nothing is saved';
      warn(
        `commands waited ${waitedMs} ms for all parts of snapshot()${rest}; for a SnapshotMap none waits`,
        undefined,
      );
    });
    return ahead;
  }
}

type Part = Promise<IteratorResult<Uint8Array>>;
type DrawingClock = Pick<Clock, 'nowMs' | 'after' | 'defer'>;

/** How long the reading may hold the thread in one go: heartbeats have to be sent meanwhile. */
const sliceMs = 5;

/**
 * Reads a snapshot into memory while commands wait, so that all of its parts are of the same moment even if the state
 * machine reads them from its live state. What has not come in time is read later, while commands go on.
 */
export class SnapshotAhead implements AsyncIterable<Uint8Array> {
  readonly #rest: AsyncIterator<Uint8Array>;
  readonly #ahead: Part[] = [];
  /** Resolves when commands need not wait any more: because all parts are here, or because the time is up. */
  readonly drawn: Promise<'in time' | 'too slow'>;

  /** @param waitMsMax how long commands may wait */
  constructor(chunks: AsyncIterable<Uint8Array>, clock: DrawingClock, waitMsMax: number) {
    this.#rest = chunks[Symbol.asyncIterator]();
    this.drawn = this.#draw(clock, waitMsMax);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    await this.drawn;
    try {
      for (
        let part = this.#ahead.shift();
        part !== undefined;
        part = this.#ahead.shift() ?? this.#rest.next()
      ) {
        const { done, value } = await part;
        if (done === true) return;
        yield value;
      }
    } finally {
      await this.#rest.return?.();
    }
  }

  async #draw(clock: DrawingClock, waitMsMax: number): Promise<'in time' | 'too slow'> {
    let timeIsUp: (end: undefined) => void = () => undefined;
    const end = new Promise<undefined>((resolve) => {
      timeIsUp = resolve;
    });
    const timer = clock.after(waitMsMax, () => timeIsUp(undefined));
    try {
      for (let sliceEndMs = clock.nowMs() + sliceMs; ; ) {
        const part = this.#rest.next();
        this.#ahead.push(part);
        const came = await Promise.race([part, end]);
        if (came === undefined) return 'too slow';
        if (came.done === true) return 'in time';
        if (clock.nowMs() < sliceEndMs) continue;
        await new Promise<void>((resolve) => clock.defer(resolve));
        sliceEndMs = clock.nowMs() + sliceMs;
      }
    } catch {
      // The error is thrown again to whoever iterates over the parts.
      return 'in time';
    } finally {
      timer.cancel();
    }
  }
}
