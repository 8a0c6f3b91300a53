/**
 * Detects instances whose state differs from that of the others.
 *
 * The key `mark` holds the state hash after one record. An instance replaces only a mark that it agrees with, and stops at
 * one that it does not. There is no majority, so the oldest instance that runs the group writes the marks: a newcomer that
 * differs then stops itself, and not the others. A younger instance stands in only if all older ones stay silent.
 */

import type { HashValue } from '@quorate/consensus/format/message';
import { acceptOption } from '@quorate/consensus/format/recognized-texts';
import { type AppCode, applierOf, hasChanged, startOverAdvice } from '@quorate/consensus/state/app-code';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { type Clock, CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { Keys } from '@quorate/storage/stores/keys';
import type { Guard, Operation } from '@quorate/storage/stores/store';
import { encodeJson, type Mark } from '../format/values.ts';
import { anchorOf } from '../log/read-log.ts';
import type { Instances } from './instances.ts';
import type { RecordFeed } from './record-feed.ts';
import type { SharedLog } from './shared-log.ts';

export interface MarksParts {
  readonly clock: Clock;
  readonly group: number;
  readonly instances: Pick<Instances, 'list' | 'isOlder'>;
  readonly keys: Keys;
  readonly state: Pick<ReplicatedState, 'stateHash' | 'appCode' | 'appRuns'>;
  readonly log: Pick<SharedLog, 'write' | 'firstMarkCount'>;
  readonly feed: Pick<RecordFeed, 'reached'>;
  /** After this time without a mark, an instance checks whether the older ones have gone. */
  readonly standInMs: number;
}

const markEveryMs = 1_000;
/** Longer than any `standInMs`, which is how long the oldest instance can take to notice that it is its turn. */
const silentMsMax = 7_000;
const confirmPauseMs = 20;

export class Marks {
  readonly #parts: MarksParts;
  /** By the count of records, ascending, from the last mark on. */
  readonly #hashes = new Map<number, HashValue>();
  #agreed = { count: 0, revision: 0 };
  /** Since when the state has been ahead of the mark, or since the last attempt to replace that. */
  #waitsSinceMs = 0;
  #isOverruled = false;
  #atFirstMark: { readonly runs: number; readonly code: AppCode | undefined };
  /** Since when an older instance could have replaced the mark. */
  #silentSinceMs = 0;
  /** How many older instances ran the group at the last look. */
  #olderCount = 0;
  #firstWrite: Promise<unknown> | undefined;

  constructor(parts: MarksParts) {
    this.#parts = parts;
    this.#hashes.set(0, parts.state.stateHash());
    this.#atFirstMark = { runs: parts.state.appRuns, code: parts.state.appCode };
  }

  /** The others may have been cut off from the store too, so their silence until now does not count. */
  joined(): void {
    this.#silentSinceMs = this.#parts.clock.nowMs();
  }

  /** The state is that after `count` records. */
  reached(count: number): void {
    const { state, log, clock } = this.#parts;
    if (count === this.#agreed.count + 1) this.#waitsSinceMs = this.#silentSinceMs = clock.nowMs();
    if (count >= log.firstMarkCount) this.#hashes.set(count, state.stateHash());
    if (count === log.firstMarkCount) this.#atFirstMark = { runs: state.appRuns, code: state.appCode };
  }

  /** Whether the replay at the start has run commands that follow this mark, with other code than the mark names. */
  hasReplayedUnchecked({ code }: Mark): boolean {
    return this.#parts.state.appRuns !== this.#atFirstMark.runs && hasChanged(this.#atFirstMark.code, code);
  }

  /**
   * @param mayOverrule whether a different mark is replaced instead
   * @returns whether the state has matched the mark
   * @throws CodedError ERR_STATE_DIVERGED
   */
  check({ count, hash }: Mark, revision: number, mayOverrule: boolean): boolean {
    const { clock, keys, state } = this.#parts;
    const matches = this.#hashes.get(count) === hash;
    if (!matches && !mayOverrule) {
      const line =
        `another instance had a different state after record ${count} of ${keys.group}: ${applierOf(state.appCode)} is not deterministic, or ` +
        `it was changed without raising the version, or another app uses this prefix. To keep the state of this ` +
        `instance instead, stop the others and start it once with ${acceptOption}: true. ${startOverAdvice}`;
      throw new CodedError('ERR_STATE_DIVERGED', line, { count, option: acceptOption });
    }
    for (const earlier of this.#hashes.keys()) {
      if (earlier >= count) break;
      this.#hashes.delete(earlier);
    }
    this.#agreed = { count, revision };
    this.#waitsSinceMs = this.#silentSinceMs = clock.nowMs();
    this.#isOverruled = !matches;
    return matches;
  }

  /** Marks a blank or restored state at once, so that another app cannot start on it. To be called while the replica leads. */
  writeIfFirst(): void {
    if (this.#agreed.revision !== 0) return;
    this.#firstWrite ??= this.#write().finally(() => {
      this.#firstWrite = undefined;
    });
  }

  /** To be called while the replica leads. */
  tick(): void {
    this.writeIfFirst();
    const { clock, feed, standInMs } = this.#parts;
    const isPrompt = this.#isOwnTurn || feed.reached.isOwn;
    if (!this.#isDue || clock.nowMs() - this.#waitsSinceMs < (isPrompt ? markEveryMs : standInMs)) return;
    this.#waitsSinceMs = clock.nowMs();
    void this.flush();
  }

  /**
   * Marks the current state, unless that is left to an older instance. It never rejects.
   * @returns false if the attempt has failed
   */
  async flush(): Promise<boolean> {
    await this.#firstWrite;
    if (!this.#isDue) return true;
    try {
      await this.#look();
    } catch {
      return false;
    }
    return !(this.#isDue && this.#isOwnTurn) || this.#write();
  }

  /** Waits until a mark confirms the state after `count` records, or this instance may write one. @throws the errors of the store */
  async confirm(count: number): Promise<void> {
    await this.#look();
    while (this.#agreed.count < count && !this.#isOwnTurn) await pause(this.#parts.clock, confirmPauseMs);
  }

  /** The write of a mark for at least `countMin` records. Out of turn, it only repeats the last agreed mark. */
  next(countMin = 0): { readonly guards: readonly Guard[]; readonly put: Operation } | undefined {
    const { keys, feed, state } = this.#parts;
    const { place } = feed.reached;
    const { count } = this.#isOwnTurn ? place : this.#agreed;
    const hash = this.#hashes.get(count);
    if (hash === undefined || count < countMin) return undefined;
    return {
      guards: [{ key: keys.mark, revision: this.#agreed.revision }, ...anchorOf(place)],
      put: { put: keys.mark, value: encodeJson({ count, hash, code: state.appCode?.hash }) },
    };
  }

  get #isDue(): boolean {
    return this.#parts.feed.reached.place.count > this.#agreed.count || this.#isOverruled;
  }

  /** Instances stand in in the order of their age. */
  get #isOwnTurn(): boolean {
    if (this.#olderCount === 0 || this.#isOverruled || this.#agreed.revision === 0) return true;
    return (
      this.#parts.clock.nowMs() - this.#silentSinceMs > silentMsMax + (this.#olderCount - 1) * 2 * markEveryMs
    );
  }

  async #look(): Promise<void> {
    const { instances, group } = this.#parts;
    this.#olderCount = (await instances.list()).filter(
      (other) => instances.isOlder(other) && other.groups.some(([number]) => number === group),
    ).length;
  }

  async #write(): Promise<boolean> {
    const next = this.next();
    const outcome = next && (await this.#parts.log.write(next.guards, [next.put]).catch(() => undefined));
    return outcome?.succeeded === true;
  }
}
