/**
 * The index of an inbox, on its shelves. The messages from one actor to another form a lane, which is a linked list.
 * A lane is stuck if its first message has failed, or its receiver is set aside. The other lanes are ready.
 *
 * The index differs between replicas, so it must not decide the result of a command.
 */
import { SortedMap } from '@quorate/consensus';
import type { Load, Message } from '../message.ts';
import { bytesOfMessage, loadMax, noLoad, reaches } from './message-queue.ts';
import { type Bytes, beyond, fromU64, u64 } from './pages/bytes.ts';
import { formats, keyOf, type Lane, type Pair, type Receiver, senderKeyOf } from './pages/lane-rows.ts';
import type { Keyed, Numbered, Shelves } from './pages/shelves.ts';

/** What may wait in a lane that is stuck. The stuck lanes of one receiver may hold `loadMax` together. */
export const stuckLaneMax: Readonly<Load> = { count: 10_000, bytes: 32 * 2 ** 20 };
/** A receiver with so many ready messages is busy. Like stuck ones, they do not count against other receivers. */
const busyMin = stuckLaneMax;

/** A search visits so many receivers in turn, and then those of the newest messages. */
const [searchedInTurn, searchedNewest] = [512, 128];
const numberBytes = 8;

interface Waiting {
  has(number: number): boolean;
  /** Null unless the message has failed. */
  retryTimeOf(number: number): number | null;
}

export class Lanes {
  /** The messages of stuck lanes and busy receivers. */
  readonly exempt: Load;
  readonly #counts: { all: number; stuck: number; end: number };
  readonly #waiting: Waiting;
  readonly #lanes: Keyed<Lane>;
  readonly #receivers: Keyed<Receiver>;
  /** A message that an operator has dropped keeps its link until it would be the first. */
  readonly #links: Numbered<number>;
  /** The first message of each ready lane, with the key of its receiver. */
  readonly #heads: Numbered<Bytes>;
  readonly #headsByReceiver: Keyed<true>;
  /** It leaves out the receivers that are set aside. */
  readonly #retriesByTime: Keyed<true>;
  readonly #aside: Keyed<true>;
  /** Both have only the few that may be at a limit. */
  readonly #longLanes: Keyed<Pair>;
  readonly #largeReceivers: Keyed<string>;
  #searchFrom: Bytes = '';

  constructor(shelves: Shelves, waiting: Waiting) {
    this.#waiting = waiting;
    this.exempt = shelves.tally('exempt', { count: 0, bytes: 0 });
    this.#counts = shelves.tally('indexed', { all: 0, stuck: 0, end: 0 });
    this.#lanes = shelves.keyed('lanes', formats.lane);
    this.#receivers = shelves.keyed('receivers', formats.receiver);
    this.#links = shelves.numbered('links', formats.link);
    this.#heads = shelves.numbered('heads', formats.key);
    this.#headsByReceiver = shelves.keyed('heads by receiver', formats.mark);
    this.#retriesByTime = shelves.keyed('retries by time', formats.mark);
    this.#aside = shelves.keyed('aside', formats.mark);
    this.#longLanes = shelves.keyed('long lanes', {});
    this.#largeReceivers = shelves.keyed('large receivers', {});
    // The pages may come from another replica, or from older code, which could not serve these actors.
    this.takeUpAll();
  }

  get size(): number {
    return this.#counts.all;
  }

  /** Invariant: the index has exactly those messages of the inbox that are below this number. */
  get end(): number {
    return this.#counts.end;
  }

  get stuckCount(): number {
    return this.#counts.stuck;
  }

  receiver(id: string): Readonly<Receiver> | undefined {
    return this.#receivers.get(keyOf(id));
  }

  isFull(pair: Pair): boolean {
    if (this.stuckCount === 0) return false;
    const to = keyOf(pair.toId);
    const lane = this.#lanes.get(to + senderKeyOf(pair));
    if (lane === undefined || !reaches(lane, stuckLaneMax)) return false;
    return isStuck(lane, this.#receivers.get(to) as Receiver);
  }

  /** Includes every lane that is full. */
  get longLanes(): Pair[] {
    return Array.from(this.#longLanes.range(), ([, pair]) => pair);
  }

  /** Includes every receiver whose stuck or ready messages have reached `loadMax`. */
  get largeReceivers(): string[] {
    return Array.from(this.#largeReceivers.range(), ([, id]) => id);
  }

  /** @param starts it begins with the latest retry of these messages */
  *retries(starts: readonly number[] = []): Generator<[atMs: number, number: number]> {
    const keys = starts.map((number) => u64(this.#waiting.retryTimeOf(number) ?? 0) + u64(number));
    for (const [key] of this.#retriesByTime.range(keys.sort().at(-1)))
      yield [fromU64(key, 0), fromU64(key, numberBytes)];
  }

  /** The messages of the ready lanes, in order. Some of them may have been dropped. */
  ready(): Iterable<number> {
    return this.#follow(this.#heads.range(), (number) => number);
  }

  /** Like `ready`, for these receivers and some more. The next search continues with others. */
  *readyByReceiver(firstIds: readonly string[]): Generator<Iterable<number>> {
    const seen = new Set<Bytes>();
    for (const to of this.#searchedReceivers(firstIds)) {
      if (seen.has(to)) continue;
      seen.add(to);
      yield this.#follow(this.#headsByReceiver.range(to, to + beyond), (key) => fromU64(key, to.length));
    }
  }

  *#searchedReceivers(firstIds: readonly string[]): Generator<Bytes> {
    yield* firstIds.map(keyOf);
    let hasWrapped = this.#searchFrom === '';
    for (let left = searchedInTurn; left > 0; left--) {
      const [head] = this.#headsByReceiver.range(this.#searchFrom);
      const to = head?.[0].slice(0, -numberBytes);
      this.#searchFrom = to === undefined ? '' : to + beyond;
      if (to !== undefined) yield to;
      else if (hasWrapped) return;
      else hasWrapped = true;
    }
    for (const [, to] of this.#heads.range(this.end - searchedNewest)) yield to;
  }

  /** Merges the lanes that begin with these heads, and reads no more of them than the caller takes. */
  *#follow<Key>(heads: Iterable<[Key, unknown]>, numberOf: (key: Key) => number): Generator<number> {
    const open = new SortedMap<number, true>();
    for (const [key] of heads) {
      const head = numberOf(key);
      yield* this.#followBelow(head, open);
      open.set(head, true);
    }
    yield* this.#followBelow(Number.POSITIVE_INFINITY, open);
  }

  *#followBelow(end: number, open: SortedMap<number, true>): Generator<number> {
    for (let first = open.first(); first !== undefined && first[0] < end; first = open.first()) {
      const [number] = first;
      yield number;
      open.delete(number);
      const next = this.#links.get(number);
      if (next !== undefined) open.set(next, true);
    }
  }

  add(number: number, message: Message): void {
    this.#counts.end = Math.max(this.end, number + 1);
    this.#change(message, (lane) => {
      if (lane.count === 0) lane.first = number;
      else this.#links.set(lane.last, number);
      lane.last = number;
      grow(lane, { count: 1, bytes: bytesOfMessage(message) }, 1);
    });
  }

  /** To be called once the message has left the inbox. */
  remove(number: number, message: Message): void {
    this.#change(message, (lane) => {
      grow(lane, { count: 1, bytes: bytesOfMessage(message) }, -1);
      if (lane.first !== number) return;
      do {
        const next = this.#links.get(lane.first);
        if (next !== undefined) this.#links.delete(lane.first);
        lane.first = next ?? 0;
      } while (lane.first !== 0 && !this.#waiting.has(lane.first));
    });
  }

  /** To be called once an indexed message of this lane has got a retry. */
  reschedule(pair: Pair): void {
    this.#change(pair, () => undefined);
  }

  /** Hides or shows all messages to this receiver. */
  setAside(id: string, isAside: boolean): void {
    if (isAside || this.stuckCount > 0) this.#setAside(keyOf(id), isAside);
  }

  takeUpAll(): void {
    for (const [to] of this.#aside.range()) this.#setAside(to, false);
  }

  #setAside(to: Bytes, isAside: boolean): void {
    const receiver = this.#receivers.get(to);
    if (receiver === undefined || receiver.isAside === isAside) return;
    const changed = { ...receiver, isAside };
    for (const [, lane] of this.#lanes.range(to, to + beyond)) {
      this.#count(lane, receiver, -1);
      this.#count(lane, changed, 1);
      this.#list(to, lane, !isAside);
    }
    this.#receivers.set(to, changed);
    put(this.#aside, to, isAside || undefined);
  }

  /** Keeps all that is derived from a lane in step with it. */
  #change(pair: Pair, change: (lane: Lane) => void): void {
    const to = keyOf(pair.toId);
    const key = to + senderKeyOf(pair);
    const receiver = this.#receivers.get(to) ?? {
      ready: { ...noLoad },
      stuck: { ...noLoad },
      isAside: false,
    };
    const before = this.#lanes.get(key) ?? { count: 0, bytes: 0, first: 0, last: 0, retryAtMs: null };
    const wasLarge = isLarge(receiver);
    const lane = { ...before };
    change(lane);
    lane.retryAtMs = lane.count === 0 ? null : this.#waiting.retryTimeOf(lane.first);
    this.#count(before, receiver, -1);
    this.#count(lane, receiver, 1);
    if (!receiver.isAside && (lane.first !== before.first || lane.retryAtMs !== before.retryAtMs)) {
      this.#list(to, before, false);
      this.#list(to, lane, true);
    }
    put(this.#lanes, key, lane.count > 0 ? lane : undefined);
    put(this.#receivers, to, receiver.ready.count + receiver.stuck.count > 0 ? receiver : undefined);
    const { from, fromId, toId } = pair;
    const isLong = reaches(lane, stuckLaneMax);
    if (isLong !== reaches(before, stuckLaneMax))
      put(this.#longLanes, key, isLong ? { from, fromId, toId } : undefined);
    if (isLarge(receiver) !== wasLarge) put(this.#largeReceivers, to, wasLarge ? undefined : toId);
  }

  #count(lane: Lane, receiver: Receiver, sign: 1 | -1): void {
    this.#counts.all += sign * lane.count;
    if (isStuck(lane, receiver)) {
      this.#counts.stuck += sign * lane.count;
      grow(receiver.stuck, lane, sign);
      grow(this.exempt, lane, sign);
    } else {
      grow(this.exempt, busyLoadOf(receiver), -1);
      grow(receiver.ready, lane, sign);
      grow(this.exempt, busyLoadOf(receiver), 1);
    }
  }

  #list(to: Bytes, { first, retryAtMs }: Lane, isListed: boolean): void {
    const mark = isListed || undefined;
    if (retryAtMs !== null) put(this.#retriesByTime, u64(retryAtMs) + u64(first), mark);
    else if (first !== 0) {
      put(this.#heads, first, mark && to);
      put(this.#headsByReceiver, to + u64(first), mark);
    }
  }
}

export function busyLoadOf(receiver: Pick<Receiver, 'ready'> | undefined): Readonly<Load> {
  return receiver !== undefined && reaches(receiver.ready, busyMin) ? receiver.ready : noLoad;
}

function isStuck(lane: Lane, receiver: Receiver): boolean {
  return lane.retryAtMs !== null || receiver.isAside;
}

function isLarge({ ready, stuck }: Receiver): boolean {
  return reaches({ count: ready.count + stuck.count, bytes: ready.bytes + stuck.bytes }, loadMax);
}

function grow(load: Load, { count, bytes }: Readonly<Load>, sign: 1 | -1): void {
  load.count += sign * count;
  load.bytes += sign * bytes;
}

function put<Key, Value>(
  map: { set(key: Key, value: Value): unknown; delete(key: Key): unknown },
  key: Key,
  value: Value | undefined,
): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}
