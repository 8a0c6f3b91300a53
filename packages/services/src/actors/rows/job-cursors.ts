/**
 * Where an outbox begins to search for new and for awaited jobs. The rows of earlier jobs stay in the index for as long as
 * anybody holds a snapshot, and a search from its start would pass all of them.
 */

import type { RowPollResult } from '@quorate/cluster/store/format/actor-rows';
import type { JobCursor, JobMoves, JobsReading } from '@quorate/cluster/store/format/row-contents';

/** Moving the cursor takes a commit, so it stays until this many jobs have been relayed. */
const lagMax = 128;

export class JobCursors {
  #cursor: JobCursor = { from: 0, next: null };
  /** How far the jobs had been relayed when the two numbers of the cursor were drawn. */
  #relayedAt = { from: 0, next: 0 };
  /** No job up to this number is awaited. That lasts, because jobs become awaited in the order of their numbers. */
  #noneAwaitedThrough = 0;

  get newJobsFrom(): number {
    return this.#cursor.from;
  }

  lagsBehind(relayed: number): boolean {
    return relayed - this.#relayedAt.from >= lagMax;
  }

  /** @param move sends these fields with a commit */
  async during<Result extends { readonly cursor: JobCursor | null }>(
    relayed: number,
    move: (fields: Pick<JobMoves, 'newJobsFrom' | 'advance'>) => Promise<Result>,
  ): Promise<Result> {
    const before = this.#cursor;
    if (!this.lagsBehind(relayed)) return move({ newJobsFrom: before.from });
    const result = await move({ newJobsFrom: before.from, advance: before.next });
    // A poll may have lowered the cursor meanwhile.
    if (this.#cursor !== before) return result;
    this.#cursor = result.cursor ?? before;
    const { next } = this.#cursor;
    if (result.cursor === null || next === null) this.#relayedAt = { from: relayed, next: relayed };
    else if (next.number !== before.next?.number)
      this.#relayedAt = { from: this.#relayedAt.next, next: relayed };
    return result;
  }

  /** Only a poll that has searched from the start can find a job behind the cursor, as after its sequence was set back. */
  notePoll({ firstNew }: NonNullable<RowPollResult['jobs']>): void {
    if (typeof firstNew === 'number' && firstNew < this.#cursor.from)
      this.#cursor = { from: firstNew, next: null };
  }

  awaitedAfter(number: number): number {
    return Math.max(number, this.#noneAwaitedThrough);
  }

  /** @param afters the `awaitedAfter` of the request */
  noteAwaited(afters: readonly number[], { awaited, relayed }: JobsReading): void {
    const fromLowest = awaited[afters.indexOf(this.#noneAwaitedThrough)];
    if (fromLowest !== undefined) this.#noneAwaitedThrough = (fromLowest[0] ?? relayed + 1) - 1;
  }
}
