/**
 * Detects instances whose state differs from that of the others.
 *
 * The key `mark` holds the state hash after one record. An instance replaces only a mark that it agrees with, and stops at
 * one that it does not. There is no majority: the first mark wins. So that it is the first app's, the first instance
 * marks the state that it finds at once, and again as soon as any instance has added a command.
 */
import { type Clock, CodedError } from '@quorate/core';
import type { HashValue } from '../../format/message.ts';
import { acceptOption } from '../../format/mismatch.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { Keys } from '../format/keys.ts';
import { encodeJson, type Mark } from '../format/values.ts';
import { anchorOf } from '../log/read-log.ts';
import type { Guard, Operation } from '../store.ts';
import type { RecordFeed } from './record-feed.ts';
import type { SharedLog } from './shared-log.ts';

export interface MarksParts {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly keys: Keys;
  readonly state: Pick<ReplicatedState, 'stateHash' | 'position'>;
  readonly log: Pick<SharedLog, 'write' | 'firstMarkCount'>;
  readonly feed: Pick<RecordFeed, 'reached'>;
  /** After this time without a record of its own, an instance stands in for the writer of the last one. */
  readonly standInMs: number;
}

const markEveryMs = 1_000;

export class Marks {
  readonly #parts: MarksParts;
  /** By the count of records, ascending, from the last mark on. */
  readonly #hashes = new Map<number, HashValue>();
  #agreed = { count: 0, revision: 0 };
  /** Since when the state has been ahead of the mark, or since the last attempt to replace that. */
  #waitsSinceMs = 0;
  #isOverruled = false;
  /** The position of the state at the last record. */
  #position: number;
  /** If this instance has written the first mark: its position, until a command follows. */
  #foundedAt: number | undefined;
  /** A mark with at least this count is written without delay. */
  #urgentCount = 0;
  #urgentWrite: Promise<void> | undefined;

  constructor(parts: MarksParts) {
    this.#parts = parts;
    this.#position = parts.state.position;
    this.#hashes.set(0, parts.state.stateHash());
  }

  /** Set while `writeIfUrgent` waits for etcd. It never rejects. */
  get urgentWrite(): Promise<void> | undefined {
    return this.#urgentWrite;
  }

  /** The state is that after `count` records. */
  reached(count: number): void {
    const { state, log, clock } = this.#parts;
    this.#position = state.position;
    if (count === this.#agreed.count + 1) this.#waitsSinceMs = clock.nowMs();
    if (count >= log.firstMarkCount) this.#hashes.set(count, state.stateHash());
  }

  /**
   * @param mayOverrule whether a different mark is replaced instead
   * @returns whether the state has matched the mark
   * @throws CodedError ERR_STATE_DIVERGED
   */
  check({ count, hash }: Mark, revision: number, mayOverrule: boolean): boolean {
    const { clock, keys } = this.#parts;
    const matches = this.#hashes.get(count) === hash;
    if (!matches && !mayOverrule) {
      const line =
        `another instance had a different state after record ${count} of ${keys.group}: apply() is not deterministic, or ` +
        `it was changed without raising the version, or another app uses this prefix. To keep the state of this ` +
        `instance instead, stop the others and start it once with ${acceptOption}: true`;
      throw new CodedError('ERR_STATE_DIVERGED', line, { count, option: acceptOption });
    }
    for (const earlier of this.#hashes.keys()) {
      if (earlier >= count) break;
      this.#hashes.delete(earlier);
    }
    this.#agreed = { count, revision };
    this.#waitsSinceMs = clock.nowMs();
    this.#isOverruled = !matches;
    return matches;
  }

  /** To be called while the replica leads. Others wait for a second before they mark a command, so this comes first. */
  writeIfUrgent(): void {
    const { log, feed } = this.#parts;
    const position = this.#position;
    if (position > (this.#foundedAt ?? position)) {
      this.#urgentCount = feed.reached.place.count;
      this.#foundedAt = undefined;
    }
    const isFirst = this.#agreed.revision === 0;
    if (this.#urgentWrite !== undefined || !(isFirst || this.#agreed.count < this.#urgentCount)) return;
    const next = this.next();
    if (next === undefined) return;
    this.#urgentWrite = log
      .write(next.guards, [next.put])
      .then(({ succeeded }) => {
        if (succeeded && isFirst) this.#foundedAt = position;
      })
      .catch(() => undefined)
      .finally(() => {
        this.#urgentWrite = undefined;
      });
  }

  /** To be called while the replica leads. */
  tick(): void {
    this.writeIfUrgent();
    const { clock, log, feed, standInMs } = this.#parts;
    const { place, isOwn } = feed.reached;
    if (place.count <= this.#agreed.count && !this.#isOverruled) return;
    if (clock.nowMs() - this.#waitsSinceMs < (isOwn || this.#isOverruled ? markEveryMs : standInMs)) return;
    this.#waitsSinceMs = clock.nowMs();
    const next = this.next();
    if (next !== undefined) log.write(next.guards, [next.put]).catch(() => undefined);
  }

  /** The write that replaces the last agreed mark by one for the current state. */
  next(): { readonly guards: readonly Guard[]; readonly put: Operation } | undefined {
    const { keys, feed } = this.#parts;
    const { place } = feed.reached;
    const hash = this.#hashes.get(place.count);
    if (hash === undefined) return undefined;
    return {
      guards: [{ key: keys.mark, revision: this.#agreed.revision }, ...anchorOf(place)],
      put: { put: keys.mark, value: encodeJson({ count: place.count, hash }) },
    };
  }
}
