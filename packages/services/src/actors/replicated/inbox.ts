/**
 * The messages that wait for the actors of this group. Those from one actor to another form a lane, and are handled in
 * order. When the first of a lane fails, that lane waits for its retry, and all others continue.
 */

import type { Backlog, Hold, Load, Message } from '../message.ts';
import { busyLoadOf, Lanes } from './lanes.ts';
import { bytesOfMessage, loadMax, MessageQueue, noLoad, reaches } from './message-queue.ts';
import type { Pair } from './pages/lane-rows.ts';
import { heapShelves, type Numbered, type Shelves } from './pages/shelves.ts';

export type Retry = readonly [error: string, attempts: number, atMs: number];
const retryAt = { error: 0, attempts: 1, atMs: 2 } as const;

const retryMsMin = 1_000;
const retryMsMax = 50_000;

/** Other groups stop sending to a receiver that has as much as an inbox and an outbox may hold together. */
const receiverMax: Readonly<Load> = { count: 2 * loadMax.count, bytes: 2 * loadMax.bytes };
/** So many stuck messages do not count towards `loadMax`. Like that, it changes only with `newestEffectsVersion`. */
export const uncountedMax: Readonly<Load> = { count: 3 * loadMax.count, bytes: 2 * loadMax.bytes };
/** Only the index shows which receivers are busy, and that matters once the inbox is nearly full. */
const unindexedMax: Readonly<Load> = { count: loadMax.count / 2, bytes: loadMax.bytes / 2 };
/** A search ends once it has read so much, and so does a step of the index. */
const readMax: Readonly<Load> = { count: 4_096, bytes: 8 * 2 ** 20 };
/** The index grows by at most so many messages for a wake or a query, and for each message that comes or goes. */
const [indexedPerRead, indexedPerChange] = [1_024, 3];

export function laneOf({ from, fromId, toId }: Pair): string {
  return `${from} ${fromId.length} ${fromId}${toId}`;
}

/** @param attempts those before the one that has just failed */
export function retryTimeOf(attempts: number, nowMs: number): number {
  return nowMs + Math.min(retryMsMin * 2 ** attempts, retryMsMax);
}

export class Inbox extends MessageQueue {
  /** By the number of the message that has failed. Invariant: it is the first of its lane. */
  readonly retries: Numbered<Retry>;
  /** It is costly, so it begins only when it is needed, catches up in steps, and ends with its last message. */
  readonly #lanes: Lanes;

  constructor(shelves: Shelves = heapShelves) {
    super(shelves, 'inbox');
    this.retries = shelves.numbered<Retry>('retries', { bytesOf: (retry) => retry[retryAt.error].length });
    this.#lanes = new Lanes(shelves, {
      has: (number) => this.has(number),
      retryTimeOf: (number) => this.retries.get(number)?.[retryAt.atMs] ?? null,
    });
  }

  /** What counts towards `loadMax` if so many messages are exempt. */
  loadBeside(stuck: Readonly<Load> = this.#lanes.exempt): Load {
    return {
      count: this.load.count - Math.min(stuck.count, uncountedMax.count),
      bytes: this.load.bytes - Math.min(stuck.bytes, uncountedMax.bytes),
    };
  }

  /** The part of the exempt load that still counts for messages to this receiver. */
  busyLoadOf(id: string): Readonly<Load> {
    return this.#lanes.exempt.count === 0 ? noLoad : busyLoadOf(this.#lanes.receiver(id));
  }

  isFullBeside(stuck: Readonly<Load>): boolean {
    return reaches(this.loadBeside(stuck), loadMax);
  }

  isLaneFull(pair: Pair): boolean {
    return this.#lanes.isFull(pair);
  }

  isReceiverStuck(id: string): boolean {
    return (
      reaches(this.#lanes.exempt, loadMax) && reaches(this.#lanes.receiver(id)?.stuck ?? noLoad, loadMax)
    );
  }

  backlogFor(from: string): Backlog {
    this.#catchUp(indexedPerRead);
    const stuck = { ...this.#lanes.exempt };
    const holds: Hold[] = [];
    for (const id of this.#lanes.largeReceivers)
      if (this.isReceiverStuck(id)) holds.push([id, '', false]);
      else if (reaches(this.busyLoadOf(id), receiverMax)) holds.push([id, '', true]);
    for (const lane of this.#lanes.longLanes)
      if (lane.from === from && this.isLaneFull(lane)) holds.push([lane.toId, lane.fromId, false]);
    return { isFull: this.isFullBeside(stuck), stuck, holds: holds.sort() };
  }

  /** The messages of the lanes that are not stuck. If some are stuck, it ends where the index does. */
  ready(): Iterable<[number, Message]> {
    this.#catchUp(indexedPerRead);
    const isAllReady = this.retries.size === 0 && this.#lanes.stuckCount === 0;
    return isAllReady ? this.range() : this.#messagesOf(this.#lanes.ready(), 0);
  }

  /**
   * Some of the ready messages from this number on, in runs that each have one receiver. The messages of a receiver come
   * in order and without a gap. Repeated searches reach every receiver.
   * @param firstIds the receivers that an indexed inbox begins with
   */
  *search(from: number, firstIds: readonly string[] = []): Generator<Iterable<[number, Message]>> {
    const read = { ...noLoad };
    if (this.#lanes.size > 0) {
      for (const numbers of this.#lanes.readyByReceiver(firstIds)) {
        yield counted(this.#messagesOf(numbers, from), read);
        if (reaches(read, readMax)) return;
      }
      return;
    }
    for (const waiting of counted(this.range(from), read)) {
      yield [waiting];
      // A search gets so far only if few actors or slow handlers have most of the messages.
      if (reaches(read, readMax)) return this.#index(indexedPerRead);
    }
  }

  *#messagesOf(numbers: Iterable<number>, from: number): Generator<[number, Message]> {
    for (const number of numbers) {
      const message = number < from ? undefined : this.get(number);
      if (message !== undefined) yield [number, message];
    }
  }

  /** As `WallTimeUser.wakeAtMs`. */
  get wakeAtMs(): number {
    if (this.load.count > this.#lanes.stuckCount) return 0;
    if (this.load.count > 0) for (const [atMs] of this.#lanes.retries()) return atMs;
    return Number.POSITIVE_INFINITY;
  }

  /** @param starts it begins with the latest retry of these messages */
  *retriesDueBy(nowMs: number, ...starts: number[]): Generator<[number, Message]> {
    if (this.retries.size === 0) return;
    for (const [atMs, number] of this.#lanes.retries(starts)) {
      if (atMs > nowMs) return;
      yield [number, this.get(number) as Message];
    }
  }

  override add(number: number, message: Message): void {
    super.add(number, message);
    const { size, end } = this.#lanes;
    if (number < end || (size > 0 && size === this.load.count - 1)) this.#lanes.add(number, message);
    else this.#catchUp(indexedPerChange);
  }

  /** Hides all messages to the receiver of this one from this replica, until one is handled or `takeUp` is called. */
  setAside(number: number): void {
    const message = this.get(number);
    if (message === undefined) return;
    if (this.#lanes.size === 0) this.#index(indexedPerRead);
    this.#lanes.setAside(message.toId, true);
  }

  takeUp(toId: string): void {
    this.#lanes.setAside(toId, false);
  }

  takeUpAll(): void {
    this.#lanes.takeUpAll();
  }

  #catchUp(count: number): void {
    if (this.#lanes.size > 0 || this.retries.size > 0 || reaches(this.load, unindexedMax)) this.#index(count);
  }

  #index(count: number): void {
    const wanted = Math.min(this.#lanes.size + count, this.load.count);
    if (this.#lanes.size === wanted) return;
    const read = { ...noLoad };
    for (const waiting of counted(this.range(this.#lanes.end), read)) {
      this.#lanes.add(...waiting);
      if (this.#lanes.size === wanted || reaches(read, readMax)) return;
    }
  }

  override take(number: number): Message {
    const message = super.take(number);
    this.takeUp(message.toId);
    if (this.retries.size > 0) this.retries.delete(number);
    if (number < this.#lanes.end) this.#lanes.remove(number, message);
    this.#catchUp(indexedPerChange);
    return message;
  }

  fail(number: number, error: string, nowMs: number): void {
    const attempts = this.retries.get(number)?.[retryAt.attempts] ?? 0;
    this.setRetry(number, [error, attempts + 1, retryTimeOf(attempts, nowMs)]);
  }

  setRetry(number: number, retry: Retry): void {
    const message = this.get(number) as Message;
    this.takeUp(message.toId);
    this.retries.set(number, retry);
    if (number < this.#lanes.end) this.#lanes.reschedule(message);
    else if (this.#lanes.size === 0) this.#catchUp(indexedPerRead);
  }

  /** The retries were planned by the wrong time. */
  timeWentBack(nowMs: number): void {
    for (const [number, [error, attempts]] of this.retries.range())
      this.setRetry(number, [error, attempts, nowMs]);
  }
}

/** Adds each message to `read` before it yields it. */
function* counted(messages: Iterable<[number, Message]>, read: Load): Generator<[number, Message]> {
  for (const waiting of messages) {
    read.count += 1;
    read.bytes += bytesOfMessage(waiting[1]);
    yield waiting;
  }
}
