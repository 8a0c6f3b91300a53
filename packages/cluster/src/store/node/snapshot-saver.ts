/**
 * Saves the snapshots of a group in the store, and trims its log.
 *
 * One instance at a time claims the key `saving`. Each later step is guarded by the one before, so an instance that takes
 * the claim over shuts the former one out. The previous snapshot stays, with the records after it, in case the newest is
 * damaged. As on a disk, a snapshot replaces records only if `snapshot-trials.ts` trusts it.
 */

import { SnapshotAhead } from '@quorate/consensus/replica/snapshots/snapshot-ahead';
import { isDueByTime, slowReplayMs, slowTrialMs } from '@quorate/consensus/state/replay-time';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { unverifiedSnapshots } from '@quorate/consensus/state/shared-state';
import type { TakeOptions } from '@quorate/consensus/state/snapshot-trials';
import { TimeSlices } from '@quorate/consensus/state/time-slices';
import { type Clock, hasCode, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { Engine } from '@quorate/storage/stores/engines';
import { chunksOf, type Keys } from '@quorate/storage/stores/keys';
import { endOf, type Guard, type Operation, operationsMax } from '@quorate/storage/stores/store';
import { chunkBytes, encodeJson, type Place, type SnapshotInfo } from '../format/values.ts';
import { isIntact, writeChunks } from '../log/chunks.ts';
import { anchorOf } from '../log/read-log.ts';
import { listWriters } from '../log/trimmed-records.ts';
import type { Marks } from './marks.ts';
import type { Reached, RecordFeed } from './record-feed.ts';
import type { SharedLog } from './shared-log.ts';
import { isTemporary, type WatchedStore } from './watched-store.ts';

export interface SnapshotSaverParts {
  readonly clock: Clock;
  readonly store: Pick<WatchedStore, 'scan' | 'transact' | 'lastFullAtMs' | 'quota'>;
  readonly engine: Engine;
  readonly keys: Keys;
  readonly writer: string;
  readonly state: ReplicatedState;
  readonly log: Pick<SharedLog, 'write' | 'saved' | 'claim'>;
  readonly feed: Pick<RecordFeed, 'reached' | 'isSettled' | 'applyQueue' | 'waitingForMs'>;
  readonly marks: Pick<Marks, 'next' | 'confirm'>;
  /** Proposes an entry without a command. */
  readonly wake: () => void;
  readonly everyBytes: number;
  /** After this time without a record of its own, an instance stands in for the writer of the last one. */
  readonly standInMs: number;
  readonly warn: (message: string) => void;
}

/** A claim that has not been written for this long is taken over, even if its writer is still present. */
const claimMsMax = 10_000;
/** How long commands may wait for a state that comes in parts. */
const drawMsMax = 30_000;
const retryAfterMs = 1_000;
/** After an error of the state machine, which is likely to happen again. */
const retryAfterErrorMs = 30_000;
/** After a quota alarm, the app gets this long to delete data before a snapshot takes space again. */
const retryAfterFullMs = 60_000;
/** Finding the size of a snapshot without saving it takes at most this share of the time. */
const sizingShare = 0.1;
/** etcd reports the space of a write only after its next commit (`--backend-batch-interval`). */
const commitMs = 100;
/** A save writes this share of the remaining space between measurements, because others may be saving too. */
const unmeasuredShare = 1 / 16;
const publishAttemptsMax = 30;
const publishPauseMs = 50;
/** When the log has so many times its intended size, a trial ends early: short-lived instances would never finish one. */
const overdueFactor = 4;
/** How much replay a snapshot has to save. On etcd it counts towards the quota until the next compaction. */
const replayMsPerMiB: Record<Engine, number> = { etcd: 2_000, postgres: 100 };
/** A large state is measured this often at most, to see whether it has shrunk, and for this share of the time. */
const weighing = { everyMs: 20_000, share: 0.01 };
/** An instance whose records wait for longer is behind the others. */
const behindMs = 1_000;

/** Another instance has saved a snapshot or taken the claim or the space, or the replica has stopped. */
class Overtaken extends Error {}

export class SnapshotSaver {
  readonly #parts: SnapshotSaverParts;
  /** The weight of the records after the snapshot with this count. */
  #unsaved = { afterCount: 0, bytes: 0 };
  /** A snapshot is due until there is one with at least this count. */
  #wantedCount = 0;
  #dueSinceMs: number | undefined;
  #notBeforeMs = 0;
  #madeRoomAtMs = Number.NEGATIVE_INFINITY;
  /** The claim of the newest snapshot when room was last made. */
  #madeRoomBefore: number | undefined;
  /** Since when the snapshot that is due has not fitted etcd's quota. */
  #tooLargeSinceMs: number | undefined;
  /** The weight of the records since the trial of this version began, and `unsavedMs` at that time. */
  #trial: { readonly version: number; readonly fromMs: number; bytes: number } | undefined;
  /** The record after which the size of the state was last known, and when it may be measured again. */
  #weighed: { readonly count: number; readonly againAtMs: number };
  #reachedAtMs = 0;
  #toldFailure: unknown;
  /** Set while a claim waits for the end of a record. */
  #atNextRecord: (() => void) | undefined;
  #work: Promise<void> | undefined;
  #isFinishing = false;
  #isStopped = false;

  constructor(parts: SnapshotSaverParts) {
    this.#parts = parts;
    this.#weighed = { count: 0, againAtMs: parts.clock.nowMs() + weighing.everyMs };
  }

  reached({ place, weightBytes }: Reached): void {
    if (place.count > this.#countUnsaved().afterCount) this.#unsaved.bytes += weightBytes;
    else this.#parts.state.unsavedMs = 0;
    if (this.#trial !== undefined) this.#trial.bytes += weightBytes;
    this.#reachedAtMs = this.#parts.clock.nowMs();
    this.#atNextRecord?.();
  }

  /** Makes a snapshot with at least so many records due. */
  want(count: number): void {
    this.#wantedCount = Math.max(this.#wantedCount, count);
  }

  /** The save or the trial in progress. It never rejects. */
  get work(): Promise<void> | undefined {
    return this.#work;
  }

  /** The instance is stopping, so a wanted snapshot waits neither for other instances nor for further commands. */
  finish(): void {
    this.#isFinishing = true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#parts.store.quota.releaseConversion(this.#parts.keys.group);
    this.#releaseSpace();
  }

  /** Begins a snapshot or its trial if that is due. To be called between two records while the replica leads. */
  review(gate: Guard): void {
    const { clock, store, state, log, feed, everyBytes, standInMs } = this.#parts;
    const nowMs = clock.nowMs();
    const dueBytes = Math.max(store.quota.snapshotInterval(everyBytes), log.saved.newest?.sizeBytes ?? 0);
    const { afterCount, bytes } = this.#countUnsaved();
    if (state.anyPages !== undefined && this.#wantedCount <= afterCount)
      store.quota.releaseConversion(this.#parts.keys.group);
    const isSlow = state.unsavedMs > slowReplayMs && this.#isDueByTime();
    const isDue =
      feed.reached.place.count > afterCount &&
      (bytes >= dueBytes || isSlow || this.#wantedCount > afterCount);
    this.#dueSinceMs = isDue ? (this.#dueSinceMs ?? nowMs) : undefined;
    if (!isDue && this.#tooLargeSinceMs !== undefined) this.#releaseSpace();
    if (!isDue && store.quota.isFull && this.#work === undefined && nowMs >= this.#notBeforeMs)
      this.#begin(() => this.#shrink(this.#claimGuards(gate)));
    if (!isDue && this.#mayHaveShrunk(nowMs)) this.#begin(() => this.#weigh());
    const isOverdue = bytes >= overdueFactor * dueBytes || state.unsavedMs >= overdueFactor * slowTrialMs;
    if (!isOverdue && !this.#isFinishing && !feed.reached.isOwn && feed.waitingForMs > behindMs)
      this.#catchUpFirst();
    if (this.#hasFailedTrial() || this.#dueSinceMs === undefined || this.#work !== undefined) return;
    const isWanted = this.#wantedCount > afterCount;
    const isLastChance = isWanted && this.#isFinishing;
    // The trial of a wanted snapshot begins at once, so that it sees the few commands of a short life.
    const isPrompt = feed.reached.isOwn || isLastChance || (isWanted && !state.trials.isTrusted);
    if (nowMs < this.#notBeforeMs || (!isPrompt && nowMs - this.#dueSinceMs < standInMs)) return;
    const trial = this.#trial?.version === state.version ? this.#trial : undefined;
    if (trial !== undefined && (isLastChance || trial.bytes >= dueBytes || bytes >= overdueFactor * dueBytes))
      state.trials.conclude();
    if (
      isSlow &&
      state.unsavedMs >= Math.min((trial?.fromMs ?? 0) + slowTrialMs, overdueFactor * slowTrialMs)
    )
      state.trials.conclude();
    if (!state.trials.isTrusted) {
      if (trial === undefined) this.#begin(() => this.#try());
      return;
    }
    const guards = this.#claimGuards(gate);
    const { lastFullAtMs } = store;
    if (lastFullAtMs > this.#madeRoomAtMs) this.#begin(() => this.#makeRoom(guards));
    else if (nowMs >= lastFullAtMs + retryAfterFullMs) this.#begin(() => this.#saveIfItFits(guards));
    else store.quota.notePaused(lastFullAtMs + retryAfterFullMs);
  }

  /** The state was replaced by a snapshot, which ends a trial. */
  restored(): void {
    this.#trial = undefined;
  }

  /** Removes the records before `place` by their exact keys. A range would hit later records, whose keys sort anywhere. */
  async trim(place: Place): Promise<void> {
    const { store, keys, log } = this.#parts;
    const removals: Operation[] = [];
    for await (const { key, revision } of store.scan(keys.log, { pageKeys: 4_096, keysOnly: true })) {
      if (revision < place.revision) removals.push({ remove: key });
      if (removals.length === operationsMax) await log.write([], removals.splice(0));
    }
    if (removals.length > 0) await log.write([], removals);
  }

  #claimGuards(gate: Guard): readonly Guard[] {
    const { clock, keys, log, writer } = this.#parts;
    const { claim } = log;
    const isFree =
      claim.writer === '' || claim.writer === writer || clock.nowMs() - claim.seenAtMs > claimMsMax;
    // An instance may not live long enough to see a claim expire, so it also takes one whose writer has gone.
    return isFree ? [gate] : [gate, { key: keys.instances + claim.writer, revision: 0 }];
  }

  #countUnsaved(): { readonly afterCount: number; readonly bytes: number } {
    const afterCount = this.#parts.log.saved.newest?.place.count ?? 0;
    if (afterCount !== this.#unsaved.afterCount) {
      this.#unsaved = { afterCount, bytes: 0 };
      this.#parts.state.unsavedMs = 0;
    }
    return this.#unsaved;
  }

  #isDueByTime(): boolean {
    const { store, engine, state, log } = this.#parts;
    const worthMs = (replayMsPerMiB[engine] * (log.saved.newest?.sizeBytes ?? 0)) / 2 ** 20;
    return isDueByTime(state, worthMs) && store.quota.hasSpareRoom;
  }

  /**
   * A comparison applies every command twice, and the other instances admit commands at their own speed. So this one
   * would fall further and further behind. It gains no trust by giving the comparison up, and begins another later.
   */
  #catchUpFirst(): void {
    const { clock, state } = this.#parts;
    this.#notBeforeMs = Math.max(this.#notBeforeMs, clock.nowMs() + retryAfterMs);
    if (this.#work !== undefined || !state.trials.isComparing) return;
    state.trials.dropComparison();
    this.#trial = undefined;
  }

  /** Deletions are small records, so they would never make a snapshot due. Freed pages stay in a snapshot. */
  #mayHaveShrunk(nowMs: number): boolean {
    const { state, log, feed, everyBytes, standInMs } = this.#parts;
    const { newest } = log.saved;
    if (newest === undefined || newest.sizeBytes < everyBytes || state.anyPages !== undefined) return false;
    const hasChanged = feed.reached.place.count > Math.max(this.#weighed.count, newest.place.count);
    const isTime = nowMs >= Math.max(this.#weighed.againAtMs, this.#notBeforeMs) && !this.#isFinishing;
    // The writer may have been a script that has ended.
    const isOwnTurn = feed.reached.isOwn || nowMs - this.#reachedAtMs >= standInMs;
    return hasChanged && isTime && isOwnTurn && !state.trials.failure && this.#work === undefined;
  }

  async #weigh(): Promise<void> {
    const { clock, state, log, feed } = this.#parts;
    const [{ count }, beganAtMs] = [feed.reached.place, clock.nowMs()];
    const bytes = await sizeOf(state.trials.take({ ...this.#takeOptions(), comparesResults: false }), clock);
    // The copy of an earlier trial may have had to give way.
    if (!state.trials.isComparing) this.#trial = undefined;
    const pauseMs = Math.max(weighing.everyMs, (clock.nowMs() - beganAtMs) / weighing.share);
    this.#weighed = { count, againAtMs: clock.nowMs() + pauseMs };
    if (bytes < (log.saved.newest?.sizeBytes ?? 0) / 2) this.want(count);
  }

  #hasFailedTrial(): boolean {
    const { state, warn } = this.#parts;
    const { failure } = state.trials;
    if (failure !== undefined && failure !== this.#toldFailure)
      warn(`the log is not trimmed, and will fill the store: ${failure.message}`);
    this.#toldFailure = failure;
    return failure !== undefined;
  }

  #begin(work: () => Promise<void>): void {
    const { clock, state, warn } = this.#parts;
    this.#work = work()
      .catch((error: unknown) => {
        const isExpected = error instanceof Overtaken || isTemporary(error) || this.#isStopped;
        state.trials.abandon();
        this.#trial = undefined;
        this.#notBeforeMs = clock.nowMs() + (isExpected ? retryAfterMs : retryAfterErrorMs);
        if (!isExpected && error !== state.trials.failure) warn(`no snapshot was saved: ${messageOf(error)}`);
      })
      .finally(() => {
        this.#work = undefined;
      });
  }

  /** Without a digest, only the results of later commands on a restored copy show that snapshots are complete. */
  async #try(): Promise<void> {
    const { state, warn } = this.#parts;
    this.#trial = { version: state.version, fromMs: state.unsavedMs, bytes: 0 };
    await state.trials.tryNow(this.#takeOptions());
    if (state.trials.isImpossible) warn(`the snapshots ${unverifiedSnapshots}`);
  }

  #takeOptions(): TakeOptions {
    const { clock, feed } = this.#parts;
    return {
      clock,
      comparesResults: true,
      draw(take) {
        const snapshot = take();
        if (snapshot.isFixed) return snapshot;
        const ahead = new SnapshotAhead(snapshot, clock, drawMsMax);
        feed.applyQueue.holdUntil(ahead.drawn);
        return ahead;
      },
    };
  }

  /** Takes the key `saving`, and removes the chunks of unfinished saves. @returns the revision of the claim */
  #claim(guards: readonly Guard[]): Promise<number> {
    const { keys, log, feed, writer } = this.#parts;
    const { newest, revision: listed } = log.saved;
    const claimed = { put: keys.saving, value: Buffer.from(writer) };
    const unfinished = { remove: chunksOf(keys, (newest?.claim ?? 0) + 1), until: endOf(keys.chunks) };
    const unchanged = [
      { key: keys.snapshot, revision: listed },
      { key: keys.saving, revision: log.claim.revision },
      ...anchorOf(feed.reached.place),
    ];
    return this.#step([...guards, ...unchanged], [claimed, unfinished]);
  }

  /** Gives up the previous snapshot and its records if the newest is intact, so that the next save needs no further space. */
  async #makeRoom(guards: readonly Guard[]): Promise<void> {
    const { clock, store, keys, log } = this.#parts;
    const { newest } = log.saved;
    const saving = { key: keys.saving, revision: await this.#claim(guards) };
    const release = [{ put: keys.saving, value: new Uint8Array(0) }, { get: keys.saving }];
    if (newest !== undefined && (await isIntact(store, keys, newest))) {
      // Readers take the second entry for the place up to which the log is trimmed.
      const listed = { put: keys.snapshot, value: encodeJson([newest, newest]) };
      const older = { remove: keys.chunks, until: chunksOf(keys, newest.claim) };
      await this.#step([saving], [listed, older, ...release, { get: keys.snapshot }]);
      await this.trim(newest.place);
    } else await this.#step([saving], release);
    await store.quota.measure();
    this.#madeRoomAtMs = clock.nowMs();
    this.#madeRoomBefore = newest?.claim;
  }

  /** A save that exceeds the quota raises etcd's alarm, which also stops the commands that would delete data. */
  async #saveIfItFits(guards: readonly Guard[]): Promise<void> {
    const { clock, store, keys, log, state } = this.#parts;
    const { quota } = store;
    const { claim, saved } = log;
    await quota.measure();
    const beganAtMs = clock.nowMs();
    const fits =
      quota.reserve(keys.group, this.#storedBytes) || quota.reserve(keys.group, await this.#snapshotBytes());
    if (log.claim !== claim || log.saved !== saved || this.#isStopped) {
      if (fits) this.#releaseSpace();
      return;
    }
    // Unless new data is rejected meanwhile, the log would take the remaining space, which compaction cannot free.
    const mayWait =
      (quota.isKnown && state.hasMemoryGuard) ||
      beganAtMs < (this.#tooLargeSinceMs ?? beganAtMs) + retryAfterFullMs;
    if (fits || !mayWait) return this.#save(guards).finally(() => this.#releaseSpace());
    quota.noteWaiting(keys.group);
    this.#tooLargeSinceMs ??= beganAtMs;
    if (this.#madeRoomAtMs < this.#tooLargeSinceMs) await this.#makeRoom(guards);
  }

  /** While new data is rejected, no snapshot becomes due by itself, so deletions would free nothing in the store. */
  async #shrink(guards: readonly Guard[]): Promise<void> {
    const { clock, log, feed, state } = this.#parts;
    this.#notBeforeMs = clock.nowMs() + retryAfterMs;
    if (log.saved.newest?.claim !== this.#madeRoomBefore) return this.#makeRoom(guards);
    if (this.#storedBytes < chunkBytes || this.#unsaved.bytes === 0) return;
    if (!state.trials.isTrusted || (await this.#snapshotBytes()) < this.#storedBytes / 2)
      this.want(feed.reached.place.count);
  }

  /** The newest snapshot and the records after it. The next snapshot is rarely larger. */
  get #storedBytes(): number {
    return (this.#parts.log.saved.newest?.sizeBytes ?? 0) + this.#unsaved.bytes;
  }

  async #snapshotBytes(): Promise<number> {
    const { clock } = this.#parts;
    const beganAtMs = clock.nowMs();
    const bytes = await sizeOf((await this.#snapshot()).parts, clock);
    this.#notBeforeMs = clock.nowMs() + Math.max(retryAfterMs, (clock.nowMs() - beganAtMs) / sizingShare);
    return bytes;
  }

  #releaseSpace(): void {
    this.#tooLargeSinceMs = undefined;
    this.#parts.store.quota.release(this.#parts.keys.group);
  }

  async #save(guards: readonly Guard[]): Promise<void> {
    const { clock, store, keys, log, writer, everyBytes, wake } = this.#parts;
    const { newest } = log.saved;
    const claimed = { put: keys.saving, value: Buffer.from(writer) };
    const claim = await this.#claim(guards);
    let saving = { key: keys.saving, revision: claim };
    const { place, parts } = await this.#snapshot();
    let unmeasuredBytes = 0;
    const content = await writeChunks(keys, claim, parts, async (put) => {
      if (unmeasuredBytes > Math.max(0, unmeasuredShare * store.quota.bytesLeftFor(keys.group))) {
        unmeasuredBytes = 0;
        await pause(clock, commitMs);
        await store.quota.measure();
        if (store.quota.bytesLeftFor(keys.group) < 0) throw new Overtaken();
      }
      unmeasuredBytes += chunkBytes;
      saving = { key: keys.saving, revision: await this.#step([saving], [put, claimed]) };
    }).catch(async (error: unknown) => {
      // The operator's compaction frees only what has been removed by then.
      const chunks = chunksOf(keys, claim);
      if (hasCode(error, 'ERR_DISK_FULL')) await log.write([], [{ remove: chunks, until: endOf(chunks) }]);
      throw error;
    });
    await this.#publish(saving, { ...content, place }, newest);
    if (newest === undefined) return;
    await this.trim(newest.place);
    if (newest.sizeBytes < everyBytes || content.sizeBytes >= newest.sizeBytes / 2) return;
    // The large snapshot stays as the previous one until there is another, which needs a later record.
    this.want(place.count + 1);
    wake();
  }

  /** @returns the revision of the write */
  async #step(guards: readonly Guard[], operations: readonly Operation[]): Promise<number> {
    if (this.#isStopped) throw new Overtaken();
    const { succeeded, revision } = await this.#parts.log.write(guards, operations);
    if (!succeeded) throw new Overtaken();
    return revision;
  }

  /** Takes the snapshot as soon as the state is between two records. */
  #snapshot(): Promise<{ readonly place: Place; readonly parts: AsyncIterable<Uint8Array> }> {
    const { state, feed } = this.#parts;
    return new Promise((resolve, reject) => {
      this.#atNextRecord = () => {
        this.#atNextRecord = undefined;
        try {
          // An upgrade may have come since the claim.
          if (!state.trials.isTrusted) throw new Overtaken();
          resolve({ place: feed.reached.place, parts: state.trials.take(this.#takeOptions()) });
        } catch (error) {
          reject(error);
        }
      };
      if (feed.isSettled) this.#atNextRecord();
    });
  }

  /** The mark in the same transaction shows that the state agrees with those of the other instances. */
  async #publish(saving: Guard, info: SnapshotInfo, previous: SnapshotInfo | undefined): Promise<void> {
    const { clock, store, keys, log, marks, state } = this.#parts;
    const operations = [
      { put: keys.writers, value: encodeJson(await listWriters(store, keys, info.place)) },
      { put: keys.snapshot, value: encodeJson(previous === undefined ? [info] : [info, previous]) },
      { put: keys.saving, value: new Uint8Array(0) },
      { remove: keys.chunks, until: chunksOf(keys, previous?.claim ?? 0) },
      { get: keys.saving },
      { get: keys.snapshot },
    ];
    await marks.confirm(info.place.count);
    for (let attempt = 0; attempt < publishAttemptsMax; attempt++) {
      const mark = marks.next(info.place.count);
      if (mark === undefined || this.#isStopped || state.trials.failure !== undefined) break;
      const { succeeded, found } = await log.write([saving, ...mark.guards], [mark.put, ...operations]);
      if (succeeded) return;
      if (found.get(keys.saving)?.revision !== saving.revision) break;
      // Another instance has written a mark, which has to be checked first.
      await pause(clock, publishPauseMs);
    }
    throw new Overtaken();
  }
}

async function sizeOf(parts: AsyncIterable<Uint8Array>, clock: Clock): Promise<number> {
  const slices = new TimeSlices(clock);
  let bytes = 0;
  for await (const part of parts) {
    bytes += part.byteLength;
    await slices.pause();
  }
  return bytes;
}
