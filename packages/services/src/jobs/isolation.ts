/**
 * A worker's part in the rule for suspects: how many it may take, and how long it watches a prime suspect.
 * `state/lost-workers.ts` has the terms. Only a trial keeps it from taking other tasks.
 */
import type { Clock } from '@quorate/core';
import type { RareWarnings } from '@quorate/core/internal';
import { type Assignment, assignmentAt, type Taken, type Watch } from '../format/job-messages.ts';
import { lossesOf } from '../state/lost-workers.ts';
import type { HeldTasks } from './held-tasks.ts';

/** While suspects wait, the number that a worker may hold doubles so often, starting from one. */
const doublesEveryMs = 1_000;
/** More than any worker holds. */
const suspectsMax = 2 ** 14;
/** It doubles with each further loss, so a task that takes long to end its worker is found in the end too. */
const firstWatchMs = 10_000;

/** Each stage lasts at most one period. In the stage `room`, the task waits for the worker's other tasks to finish. */
interface PrimeSuspect {
  readonly assignment: Assignment;
  readonly stage: 'room' | Watch;
  readonly untilMs: number;
}

export class Isolation {
  readonly #clock: Clock;
  readonly #tasks: HeldTasks;
  readonly #warnings: RareWarnings;
  #suspectsWaitSinceMs: number | undefined;
  #primeSuspect: PrimeSuspect | undefined;
  /** What the state machine believes `kept` to be. */
  #known: Watch | null = null;

  constructor(clock: Clock, tasks: HeldTasks, warnings: RareWarnings) {
    this.#clock = clock;
    this.#tasks = tasks;
    this.#warnings = warnings;
  }

  /** See the command `workBeside`. */
  get kept(): Watch | null {
    return this.#primeSuspect?.stage === 'room' ? 'trial' : (this.#primeSuspect?.stage ?? null);
  }

  get hasNews(): boolean {
    return this.kept !== this.#known;
  }

  /** How many more suspects the worker may take. */
  get suspects(): number {
    if (this.#suspectsWaitSinceMs === undefined) return 1;
    const limit = 2 ** Math.floor((this.#clock.nowMs() - this.#suspectsWaitSinceMs) / doublesEveryMs);
    if (limit >= suspectsMax) return suspectsMax;
    const held = this.#tasks.unfinished.filter(({ assignment }) => lossesIn(assignment) >= lossesOf.suspect);
    return Math.max(0, limit - held.length);
  }

  /** That of a task which is taken, and waits for its trial. */
  get jobs(): number[] {
    return this.#primeSuspect?.stage === 'room' ? [this.#primeSuspect.assignment[assignmentAt.job]] : [];
  }

  /** Starts the tasks of an answer. @param kept as the command has said it */
  add({ assignments, hasMore, rival: primeSuspect, waiting }: Taken, kept: Watch | null): void {
    this.#known = primeSuspect?.[1] ?? kept;
    if (primeSuspect?.[1] === 'watch') this.#enter('watch', primeSuspect[0]);
    else if (primeSuspect !== undefined) this.#announceTrial(primeSuspect[0]);
    this.#tasks.add(assignments);
    const isSuspectWaiting = waiting !== undefined && waiting[2] < lossesOf.primeSuspect;
    this.#suspectsWaitSinceMs = isSuspectWaiting
      ? (this.#suspectsWaitSinceMs ?? this.#clock.nowMs())
      : undefined;
    if (waiting === undefined || hasMore || this.#tasks.idle === 0) return;
    this.#warnings.warn(
      isSuspectWaiting ? 'suspects' : 'primeSuspects',
      `this worker holds back ${describe(...waiting)}. Jobs that may have ended their workers start ` +
        `${isSuspectWaiting ? 'gradually' : 'one at a time'}, and other jobs pass them`,
    );
  }

  /**
   * Starts the task that waits for its trial. If the other tasks outlast the wait, it runs beside them, and cannot fail.
   * @param isAlone whether the lease holds no other attempt
   */
  startWhenDue(isAlone: boolean): void {
    const primeSuspect = this.#primeSuspect;
    if (primeSuspect?.stage !== 'room') return;
    if (isAlone) this.#enter('trial', primeSuspect.assignment);
    else if (this.#tasks.isDraining || this.#clock.nowMs() >= primeSuspect.untilMs)
      this.#enter('watch', primeSuspect.assignment);
  }

  /** Ends a watch or trial whose time is over, or whose task has ended. */
  review(): void {
    const primeSuspect = this.#primeSuspect;
    if (primeSuspect === undefined || primeSuspect.stage === 'room') return;
    const isHeld = this.#tasks.unfinished.some(({ assignment }) => assignment === primeSuspect.assignment);
    if (!isHeld || this.#clock.nowMs() >= primeSuspect.untilMs) this.#primeSuspect = undefined;
  }

  /** Hands back the task that waits for its trial, if it is of one of these jobs. */
  drop(jobs: readonly number[]): void {
    if (this.#primeSuspect?.stage !== 'room') return;
    const [job, index, attempt] = this.#primeSuspect.assignment;
    if (!jobs.includes(job)) return;
    this.#tasks.addReport([job, index, attempt, ['release']]);
    this.#primeSuspect = undefined;
  }

  #announceTrial(assignment: Assignment): void {
    const { [assignmentAt.module]: module, [assignmentAt.jobId]: jobId = null } = assignment;
    const losses = lossesIn(assignment);
    this.#enter('room', assignment);
    this.#warnings.warn(
      `trial ${losses}`,
      `this worker holds back all other jobs to try ${describe(module, jobId, losses)}. It waits up to ` +
        `${periodMsOf(assignment) / 1_000} s for its other tasks, and runs this one alone for at most as long. ` +
        'If the worker is lost meanwhile, the job fails',
    );
  }

  #enter(stage: PrimeSuspect['stage'], assignment: Assignment): void {
    this.#primeSuspect = { assignment, stage, untilMs: this.#clock.nowMs() + periodMsOf(assignment) };
    if (stage !== 'room') this.#tasks.add([assignment]);
  }
}

function lossesIn(assignment: Assignment): number {
  return assignment[assignmentAt.losses] ?? 0;
}

function periodMsOf(primeSuspect: Assignment): number {
  return firstWatchMs * 2 ** (lossesIn(primeSuspect) - lossesOf.primeSuspect);
}

function describe(module: string, jobId: string | null, losses: number): string {
  const name = jobId === null ? `a task of ${module}` : `the job ${JSON.stringify(jobId)} (${module})`;
  return `${name}, whose worker was lost ${losses} times`;
}
