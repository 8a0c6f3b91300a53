/**
 * How many tasks a worker may take while it holds a suspect, or one has the next turn. `state/lost-workers.ts` has the terms.
 *
 * A task stops counting once it has outlasted a *trial*. Otherwise one that runs for hours, or waits for another job, would
 * stop its worker. The trial doubles with each loss, so a task that takes long to end its worker is alone in the end too.
 */
import type { Clock } from '@quorate/core';
import { type Assignment, assignmentAt, type Suspect } from '../format/job-messages.ts';
import { lossesOf } from '../state/lost-workers.ts';
import type { HeldTasks } from './held-tasks.ts';

const firstTrialMs = 10_000;

/** See the command `workApart`. */
export interface Allowance {
  readonly count: number;
  readonly lossesMax: number;
  readonly ignoresRivals: boolean;
}

const unlimited: Allowance = {
  count: Number.POSITIVE_INFINITY,
  lossesMax: lossesOf.suspect - 1,
  ignoresRivals: false,
};

export class Isolation {
  readonly #clock: Clock;
  readonly #tasks: HeldTasks;
  readonly #concurrency: number;
  /** Spares a worker without suspects the look at all its tasks. */
  #mayHoldSuspects = false;
  #nextLosses = 0;
  /** Since when the next task has been waiting for a rival. */
  #rivalSinceMs: number | undefined;

  constructor(clock: Clock, tasks: HeldTasks, concurrency: number) {
    this.#clock = clock;
    this.#tasks = tasks;
    this.#concurrency = concurrency;
  }

  get isSuspectNext(): boolean {
    return this.#nextLosses > 0;
  }

  noteTaken(assignments: readonly Assignment[]): void {
    this.#mayHoldSuspects ||= assignments.some((one) => lossesIn(one) >= lossesOf.suspect);
    if (assignments.length > 0) this.#rivalSinceMs = undefined;
  }

  noteNext(suspect: Suspect | null): void {
    this.#nextLosses = suspect?.[0] ?? 0;
    this.#rivalSinceMs = suspect?.[1] ? (this.#rivalSinceMs ?? this.#clock.nowMs()) : undefined;
  }

  /** @param committing the completed tasks whose transactions have not ended, and which the lease therefore still holds */
  allowance(committing: number): Allowance {
    if (!this.#mayHoldSuspects && !this.isSuspectNext) return unlimited;
    const nowMs = this.#clock.nowMs();
    const isOnTrial = (sinceMs: number, losses: number): boolean =>
      nowMs - sinceMs < firstTrialMs * 2 ** (losses - lossesOf.suspect);
    const { unfinished, unreported } = this.#tasks;
    let heldLosses = 0;
    for (const { assignment, sinceMs } of unfinished)
      if (isOnTrial(sinceMs, lossesIn(assignment))) heldLosses = Math.max(heldLosses, lossesIn(assignment));
    this.#mayHoldSuspects = heldLosses >= lossesOf.suspect;
    const lossesMax = Math.max(heldLosses, this.#nextLosses);
    if (lossesMax < lossesOf.suspect) return unlimited;
    const rivalSinceMs = this.#rivalSinceMs;
    if (rivalSinceMs !== undefined && isOnTrial(rivalSinceMs, lossesMax)) return { ...unlimited, count: 0 };
    const held = unfinished.filter(({ sinceMs }) => isOnTrial(sinceMs, lossesMax)).length;
    const count = Math.max(0, this.#groupSizeAt(lossesMax) - held - unreported - committing);
    return { count, lossesMax, ignoresRivals: rivalSinceMs !== undefined };
  }

  #groupSizeAt(losses: number): number {
    return losses >= lossesOf.rival ? 1 : Math.max(1, Math.floor(this.#concurrency / 4 ** (losses - 1)));
  }
}

function lossesIn(assignment: Assignment): number {
  return assignment[assignmentAt.losses] ?? 0;
}
