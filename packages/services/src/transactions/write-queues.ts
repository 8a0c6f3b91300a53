/**
 * Lets the transactions of one client take turns on the keys that they write. Waiting here costs no message, whereas a
 * conflict in a shard costs a log entry and a random pause.
 *
 * This only saves work: the shards validate every read, and every wait is bounded. A transaction joins all of its queues
 * in one step and only once, so it waits only for earlier ones, and there are no deadlocks.
 */
import type { Clock } from '@quorate/core';
import type { Call } from '../client/call.ts';
import { SharedDeadline } from '../client/shared-deadline.ts';
import { RenewedMap } from '../collections/renewed-map.ts';
import type { Access } from '../state/key-locks.ts';

/** A transaction that hangs, or needs a shard that is down, delays the next one by at most this time. */
const turnMsMax = 1_000;
/** The shares of its remaining time that a call may wait before a read, and for its turn. */
const readWaitShare = 1 / 8;
const turnWaitShare = 3 / 4;
/** A transaction stops waiting while it still has time for this many runs, so that it can win with claims. */
const runsReserved = 6;
const recentKeysMax = 4_096;

const queuesByRoot = new WeakMap<object, WriteQueues>();

export class WriteQueues {
  /** The last transaction in the queue of each key. */
  readonly #last = new RenewedMap<string, QueuePlace>();
  /** For keys that were written lately, the value of `ended` after the write. */
  #endedAt = new Map<string, number>();
  #ended = 0;
  readonly #clock: Clock;

  /** All stores of a client share their queues, because an app may open a `Kv` for each request. */
  static of(root: { readonly clock: Clock }): WriteQueues {
    const queues = queuesByRoot.get(root) ?? new WriteQueues(root.clock);
    queuesByRoot.set(root, queues);
    return queues;
  }

  private constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** How many transactions have left the queues. */
  get ended(): number {
    return this.#ended;
  }

  /** Whether a transaction that writes the key has left since `ended` had this value. It may miss one. */
  wasWrittenSince(key: string, ended: number): boolean {
    return ended < this.#ended && ended < (this.#endedAt.get(key) ?? 0);
  }

  /** Waits for a commit that would outdate the read. Undefined if there is none. */
  beforeRead(key: string, call: Call): Promise<void> | undefined {
    const commit = this.#last.get(key)?.commit;
    return commit && call.atMost(Math.min(turnMsMax, readWaitShare * call.leftMs), commit);
  }

  /**
   * Queues a transaction behind those that write what it has read. Undefined if it writes nothing.
   * @param isOutdated it has to run again, even if no transaction is ahead
   */
  join(accessed: readonly Access[], isOutdated: boolean): QueuePlace | undefined {
    const keys: string[] = [];
    for (const { writes } of accessed) for (const write of writes) keys.push(write[0]);
    if (keys.length === 0) return undefined;
    let ahead = isOutdated ? new Set<QueuePlace>() : undefined;
    for (const { reads } of accessed) {
      for (const read of reads.keys) {
        const last = this.#last.get(read[0]);
        if (last !== undefined) ahead = (ahead ?? new Set<QueuePlace>()).add(last);
      }
    }
    const turn = new QueuePlace(this.#clock, ahead, () => {
      this.#ended += 1;
      if (this.#endedAt.size >= recentKeysMax) this.#endedAt = new Map();
      for (const key of keys) {
        if (this.#last.get(key) === turn) this.#last.delete(key);
        this.#endedAt.set(key, this.#ended);
      }
    });
    for (const key of keys) {
      // A write without a read does not wait, so it must not take the place of those that do.
      const last = this.#last.get(key);
      if (last === undefined || ahead?.has(last) === true) this.#last.set(key, turn);
    }
    return turn;
  }
}

/** The place of one transaction in its queues. It is kept during retries, so that each client sends one contender. */
export class QueuePlace {
  /** Its latest commit, once it has sent one. */
  commit: Promise<unknown> | undefined;
  readonly #clock: Clock;
  readonly #leave: () => void;
  /** Undefined if it can commit at once. */
  readonly #begun: Promise<unknown> | undefined;
  /** Created for the first transaction behind this one, because most have none. */
  #over: Promise<void> | undefined;
  #pass: (() => void) | undefined;
  #hasEnded = false;

  constructor(clock: Clock, ahead: ReadonlySet<QueuePlace> | undefined, leave: () => void) {
    this.#clock = clock;
    this.#leave = leave;
    this.#begun = ahead && Promise.all(Array.from(ahead, (turn) => turn.#whenOver()));
  }

  /**
   * Waits for the transactions ahead. Undefined if there are none, or if the call has no time to spare.
   * @param runMs how long the transaction's function has taken
   */
  wait(call: Call, runMs: number): Promise<void> | undefined {
    if (this.#begun === undefined) return undefined;
    const limitMs = Math.min(turnWaitShare * call.leftMs, call.leftMs - runsReserved * runMs);
    return limitMs > 0 ? call.atMost(limitMs, this.#begun) : undefined;
  }

  /** A transaction that ends before its turn stays in the queues, so that later ones still wait for those ahead of it. */
  end(): void {
    this.#hasEnded = true;
    this.#pass?.();
    if (this.#begun === undefined) this.#leave();
    else void this.#begun.then(this.#leave);
  }

  #whenOver(): Promise<void> {
    this.#over ??= Promise.resolve(this.#begun).then(() => (this.#hasEnded ? undefined : this.#endOrLapse()));
    return this.#over;
  }

  #endOrLapse(): Promise<void> {
    return new Promise((resolve) => {
      const timer = new SharedDeadline(this.#clock, this.#clock.nowMs() + turnMsMax, {
        expire: () => this.end(),
      });
      this.#pass = () => resolve(timer.cancel());
    });
  }
}
