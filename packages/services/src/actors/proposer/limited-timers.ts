/**
 * The timers whose last run has hit a limit. Such a run is expensive and likely to fail again, so calls do not repeat it.
 * Nothing is stored about them: another proposer, which may have corrected code, finds out by one run of its own.
 */

import type { Actor } from '../actor.ts';
import { describeHandler } from '../handlers.ts';
import type { TimerLimit } from '../thread/exchange.ts';

interface LimitedTimer extends TimerLimit {
  readonly name: string;
  readonly atMs: number | undefined;
  readonly failedAtMs: number;
}

const actorsMax = 10_000;
/** It is longer than the interval of retries, so an older failure has become the matter of another proposer. */
const reportedMs = 120_000;

export class LimitedTimers {
  /** In the order of their last failures. */
  readonly #byActor = new Map<string, LimitedTimer[]>();

  get isEmpty(): boolean {
    return this.#byActor.size === 0;
  }

  has(id: string): boolean {
    return this.#byActor.has(id);
  }

  /** @param limit undefined if the timer has failed for another reason */
  noteFailure(id: string, actor: Actor, name: string, limit: TimerLimit | undefined, nowMs: number): void {
    const timers = this.#byActor.get(id)?.filter((one) => one.name !== name) ?? [];
    const atMs = actor.timers.find((one) => one[0] === name)?.[1];
    if (limit !== undefined) timers.push({ ...limit, name, atMs, failedAtMs: nowMs });
    this.#byActor.delete(id);
    if (timers.length > 0) this.#byActor.set(id, timers);
    if (this.#byActor.size > actorsMax) this.#byActor.delete(this.#byActor.keys().next().value as string);
  }

  /** Forgets the timers that have since run, or were set again or cancelled. */
  review(id: string, actor: Actor | undefined): void {
    const timers = this.#stillFailed(id, actor);
    if (timers.length > 0) this.#byActor.set(id, timers);
    else this.#byActor.delete(id);
  }

  /** The names of the timers that wait for the time of their retry. An interrupted one has its shorter ban instead. */
  restingOf(id: string, actor: Actor | undefined): Set<string> {
    return new Set(this.#stillFailed(id, actor).flatMap((one) => (one.wasInterrupted ? [] : [one.name])));
  }

  /** Ids and errors stand in parentheses, which the HTTP endpoints leave out. */
  problemOf(group: string, nowMs: number): string | undefined {
    for (const [id, timers] of this.#byActor)
      for (const { name, line, wasInterrupted, failedAtMs } of timers) {
        if (nowMs - failedAtMs > reportedMs) continue;
        const detail = wasInterrupted ? line : `${describeHandler({ kind: 'timer', name, id })}: ${line}`;
        return `has a timer of the actors "${group}" that exceeds a limit (${detail})`;
      }
    return undefined;
  }

  #stillFailed(id: string, actor: Actor | undefined): LimitedTimer[] {
    return (this.#byActor.get(id) ?? []).filter((one) =>
      actor?.timers.some(
        ([name, atMs, tryAtMs]) => name === one.name && atMs === one.atMs && tryAtMs !== atMs,
      ),
    );
  }
}
