/**
 * Remembers the handlers that were interrupted, so that their repetition fails without running. Each interruption
 * costs a thread, so a handler that hangs for many actors is suspended for all.
 */
import { describeHandler } from '../handlers.ts';
import { type Ban, type BanList, banMs, handlerOf, type Run } from '../thread/ban-list.ts';

const culpritsToSuspend = 3;
/** It is longer than the interval at which timers and messages are retried. */
const culpritsKeptMs = 120_000;

export class Bans {
  readonly #list: BanList = { culprits: new Map(), suspended: new Set() };
  /** Each interruption bans all culprits again, or the work behind many of them would never be reached. */
  #interruptedAtMs = 0;

  get isEmpty(): boolean {
    return this.#list.culprits.size === 0;
  }

  inForceAt(nowMs: number): BanList | undefined {
    if (this.isEmpty) return undefined;
    const calmMs = nowMs - this.#interruptedAtMs;
    if (calmMs < banMs) return this.#list;
    this.#list.suspended.clear();
    if (calmMs >= culpritsKeptMs) this.#list.culprits.clear();
    return undefined;
  }

  /** @param reason why its thread has ended, unless it has exceeded its time @returns the text for its caller */
  add(run: Run, reason: string | undefined, nowMs: number): string {
    const rejected = `and is rejected for ${banMs / 1_000} s`;
    const line =
      reason === undefined
        ? `${describeHandler(run)} was interrupted after 1000 ms, ${rejected}. Look for an endless loop, or enqueue a task for long work. Spread work on collections over the runs of a timer`
        : `${describeHandler(run)} ended its thread, ${rejected}: ${reason}`;
    const handler = handlerOf(run);
    const culprits = this.#list.culprits.get(handler) ?? new Map<string, Ban>();
    // The retry of a known culprit suspends nothing, so that the actors behind it get their turn.
    if (!culprits.has(run.id) && culprits.size + 1 >= culpritsToSuspend) this.#list.suspended.add(handler);
    this.#list.culprits.set(handler, culprits.set(run.id, { message: run.message, line }));
    this.#interruptedAtMs = nowMs;
    return line;
  }

  noteReturned(run: Run): void {
    this.#list.culprits.get(handlerOf(run))?.delete(run.id);
  }
}
