/**
 * The messages that wait for the actors of this group. Those from one actor to another form a lane, and are handled in
 * order. When the first of a lane fails, that lane waits for its retry, and all others continue.
 */

import { SortedMap } from '@quorate/consensus';
import { RankedSet } from '../../collections/ranked-set.ts';
import type { Message } from '../message.ts';
import { loadMax, MessageQueue } from './message-queue.ts';

export type Retry = readonly [error: string, attempts: number, atMs: number];
const retryAt = { error: 0, attempts: 1, atMs: 2 } as const;

const retryMsMin = 1_000;
const retryMsMax = 50_000;

export function laneOf({ from, fromId, toId }: Message): string {
  return `${from} ${fromId.length} ${fromId}${toId}`;
}

export class Inbox extends MessageQueue {
  /** By the number of the message that has failed. Invariant: it is the first of its lane. */
  readonly retries = new SortedMap<number, Retry>();
  // The other fields are indexes, which a restore rebuilds.
  readonly #ready = new SortedMap<number, Message>();
  /** Like `#ready`, it is costly, so it is filled only from a failure until the inbox is empty. */
  readonly #lanes = new Map<string, Lane>();
  readonly #byRetryTime = new RankedSet();

  get isFull(): boolean {
    return this.load.count >= loadMax.count || this.load.bytes >= loadMax.bytes;
  }

  /** The messages of the lanes that are not stuck. */
  get ready(): Iterable<[number, Message]> {
    return this.#lanes.size > 0 ? this.#ready : this.range();
  }

  /** As `WallTimeUser.wakeAtMs`. */
  get wakeAtMs(): number {
    const readyCount = this.#lanes.size > 0 ? this.#ready.size : this.load.count;
    return readyCount > 0 ? 0 : this.#byRetryTime.firstRank;
  }

  *retriesDueBy(nowMs: number): Generator<[number, Message]> {
    for (const number of this.#byRetryTime) {
      if ((this.retries.get(number) as Retry)[retryAt.atMs] > nowMs) return;
      yield [number, this.get(number) as Message];
    }
  }

  override add(number: number, message: Message): void {
    super.add(number, message);
    if (this.#lanes.size > 0) this.#index(number, message);
  }

  #index(number: number, message: Message): void {
    const key = laneOf(message);
    const lane = this.#lanes.get(key) ?? { numbers: new Set(), isStuck: false };
    this.#lanes.set(key, lane);
    lane.numbers.add(number);
    if (!lane.isStuck) this.#ready.set(number, message);
  }

  override take(number: number): Message {
    const message = super.take(number);
    if (this.#lanes.size === 0) return message;
    const key = laneOf(message);
    const lane = this.#lanes.get(key) as Lane;
    lane.numbers.delete(number);
    if (lane.numbers.size === 0) this.#lanes.delete(key);
    this.#ready.delete(number);
    if (lane.isStuck && this.#clearRetry(number)) {
      lane.isStuck = false;
      for (const next of lane.numbers) this.#ready.set(next, this.get(next) as Message);
    }
    return message;
  }

  fail(number: number, error: string, nowMs: number): void {
    const attempts = this.retries.get(number)?.[retryAt.attempts] ?? 0;
    this.setRetry(number, [error, attempts + 1, nowMs + Math.min(retryMsMin * 2 ** attempts, retryMsMax)]);
  }

  setRetry(number: number, retry: Retry): void {
    if (this.#lanes.size === 0) for (const waiting of this.range()) this.#index(...waiting);
    this.#clearRetry(number);
    this.retries.set(number, retry);
    this.#byRetryTime.add(retry[retryAt.atMs], number);
    const lane = this.#lanes.get(laneOf(this.get(number) as Message)) as Lane;
    if (!lane.isStuck) for (const waiting of lane.numbers) this.#ready.delete(waiting);
    lane.isStuck = true;
  }

  /** The retries were planned by the wrong time. */
  timeWentBack(nowMs: number): void {
    for (const [number, [error, attempts]] of this.retries.range())
      this.setRetry(number, [error, attempts, nowMs]);
  }

  #clearRetry(number: number): boolean {
    const retry = this.retries.get(number);
    if (retry === undefined) return false;
    this.retries.delete(number);
    this.#byRetryTime.delete(retry[retryAt.atMs], number);
    return true;
  }
}

interface Lane {
  readonly numbers: Set<number>;
  isStuck: boolean;
}
