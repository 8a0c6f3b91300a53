/**
 * The one prime suspect in the cluster that is being watched. No other one starts meanwhile, so if its worker is lost, it
 * is the likely cause, and is *accused*. Its next attempt is a *trial*, which it runs alone. Only a task on trial can
 * fail for a loss.
 *
 * The worker decides how long a watch or a trial lasts (`jobs/isolation.ts`). All times here are lease time.
 */
import type { Watch } from '../../format/job-messages.ts';
import { lossesOf, type RunningTask, type TaskKey } from '../lost-workers.ts';
import type { MachineContext } from '../machine-context.ts';

/** So long the others leave the next turn to the accused one, whose worker may have to restart first. It never changes. */
const precedenceMs = 10_000;

/** A stored format. */
type Subject =
  | (TaskKey & { readonly stage: 'accused'; readonly untilMs: number })
  | (TaskKey & { readonly stage: Watch; readonly worker: number; readonly sinceMs: number });

/** Its tag is stored, and so keeps its name. */
export type PrimeSuspectWatchRow = readonly ['rivalWatch', subject: Subject | null, nextTrialAtMs: number];

export class PrimeSuspectWatch {
  readonly #context: MachineContext;
  #subject: Subject | null = null;
  /** After a trial, the other jobs get as much time as it took. */
  #nextTrialAtMs = 0;

  constructor(context: MachineContext) {
    this.#context = context;
  }

  /**
   * No suspect starts from an accusation until the end of the trial. A long one would leave no room for the trial, and a
   * deadly one could end it from another worker of the process.
   */
  get holdsSuspects(): boolean {
    const subject = this.#subject;
    return subject?.stage === 'accused' ? this.#nowMs < subject.untilMs : subject?.stage === 'trial';
  }

  /**
   * The prime suspect that a worker may start now.
   * @param find returns this prime suspect, or the first of all, if it waits and the worker can take it
   */
  next<PrimeSuspect extends TaskKey>(
    find: (key?: TaskKey) => PrimeSuspect | undefined,
  ): PrimeSuspect | undefined {
    const subject = this.#subject;
    if (subject === null) return find();
    if (subject.stage !== 'accused' || this.#nowMs < this.#nextTrialAtMs) return undefined;
    return find(subject) ?? (this.#nowMs < subject.untilMs ? undefined : find());
  }

  begin({ job, index }: TaskKey, worker: number): Watch {
    const stage = this.#isSubject({ job, index }) ? 'trial' : 'watch';
    this.#subject = { job, index, stage, worker, sinceMs: this.#nowMs };
    return stage;
  }

  /** The worker says what it still keeps up. A trial can turn into a watch, but not the reverse. */
  keep(worker: number, kept: Watch | null): void {
    const subject = this.#subject;
    if (subject === null || subject.stage === 'accused' || subject.worker !== worker || kept === 'trial')
      return;
    if (subject.stage === 'trial') this.#nextTrialAtMs = 2 * this.#nowMs - subject.sinceMs;
    this.#subject = kept === null ? null : { ...subject, stage: kept };
  }

  /**
   * @param attempts those of all workers
   * @returns whether the worker held nothing but a task on trial
   */
  workerLost(worker: number, attempts: readonly RunningTask[]): boolean {
    const lost = attempts.filter((attempt) => attempt.worker === worker);
    const watched = lost.find((attempt) => this.#isSubject(attempt));
    const isGuilty = watched !== undefined && this.#subject?.stage === 'trial' && lost.length === 1;
    this.keep(worker, null);
    if (isGuilty) return true;
    const accused = watched ?? (this.#subject === null ? firstNewPrimeSuspect(lost, attempts) : undefined);
    if (accused === undefined) return false;
    const untilMs = Math.max(this.#nowMs, this.#nextTrialAtMs) + precedenceMs;
    this.#subject = { job: accused.job, index: accused.index, stage: 'accused', untilMs };
    return false;
  }

  rows(): PrimeSuspectWatchRow[] {
    return this.#subject === null && this.#nextTrialAtMs === 0
      ? []
      : [['rivalWatch', this.#subject, this.#nextTrialAtMs]];
  }

  add(row: PrimeSuspectWatchRow): void {
    [, this.#subject, this.#nextTrialAtMs] = row;
  }

  get #nowMs(): number {
    return this.#context.entry.leaseTimeMs;
  }

  #isSubject({ job, index }: TaskKey): boolean {
    return this.#subject?.job === job && this.#subject.index === index;
  }
}

/**
 * The oldest task that this loss makes a prime suspect. Accusing it spares a watch, so a task that is the only cause
 * fails at its tenth loss. There is none while a prime suspect runs, because that one could end the trial from another
 * worker of its process.
 */
function firstNewPrimeSuspect(
  lost: readonly RunningTask[],
  all: readonly RunningTask[],
): RunningTask | undefined {
  if (all.some(({ losses }) => losses >= lossesOf.primeSuspect)) return undefined;
  return lost
    .filter(({ losses }) => losses === lossesOf.primeSuspect - 1)
    .sort((one, other) => one.job - other.job || one.index - other.index)[0];
}
