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
  /** By the id of their receiver. These lanes are in neither `#ready` nor `#byRetryTime`. */
  readonly #aside = new Map<string, Set<Lane>>();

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
    if (!lane.isStuck && !this.#aside.get(message.toId)?.has(lane)) this.#ready.set(number, message);
  }

  /** Hides the lane of a message from this replica, until a message to its receiver is handled or `takeUp` is called. */
  setAside(number: number): void {
    const message = this.get(number) as Message;
    const lane = this.#laneOf(message);
    const lanes = this.#aside.get(message.toId) ?? new Set();
    if (lanes.has(lane)) return;
    this.#aside.set(message.toId, lanes.add(lane));
    for (const waiting of lane.numbers) {
      const retry = this.retries.get(waiting);
      if (retry !== undefined) this.#byRetryTime.delete(retry[retryAt.atMs], waiting);
      this.#ready.delete(waiting);
    }
  }

  takeUp(toId: string): void {
    for (const { numbers, isStuck } of this.#aside.get(toId) ?? [])
      for (const waiting of numbers) {
        const retry = this.retries.get(waiting);
        if (retry !== undefined) this.#byRetryTime.add(retry[retryAt.atMs], waiting);
        if (!isStuck) this.#ready.set(waiting, this.get(waiting) as Message);
      }
    this.#aside.delete(toId);
  }

  #laneOf(message: Message): Lane {
    if (this.#lanes.size === 0) for (const waiting of this.range()) this.#index(...waiting);
    return this.#lanes.get(laneOf(message)) as Lane;
  }

  override take(number: number): Message {
    if (this.#aside.size > 0) this.takeUp((this.get(number) as Message).toId);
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
    const message = this.get(number) as Message;
    const lane = this.#laneOf(message);
    this.takeUp(message.toId);
    this.#clearRetry(number);
    this.retries.set(number, retry);
    this.#byRetryTime.add(retry[retryAt.atMs], number);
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
