/** The workers in the replicated state: what each one takes next from the two tables of jobs, and what its loss means. */
import type { Suspect, Taken } from '../../format/job-messages.ts';
import { defaultQueue, turnsAfter, type UnservedQueue } from '../../format/queue-messages.ts';
import type { JobTable, RunningTask } from '../job-table.ts';
import { lossesOf } from '../lost-workers.ts';
import type { QueueTable } from './queue-table.ts';

/** Null stands for all queues. */
type Queues = readonly string[] | null;

export type DispatcherRow =
  | readonly ['worker', lease: number, queues: Queues]
  /** The tasks of `run` and `map` have the next turn. */
  | readonly ['tasksFirst'];

/** See the command `workExcept`. */
interface Demand {
  readonly lease: number;
  readonly count: number;
  readonly idle: number;
  readonly queues: Queues;
  readonly skipped: readonly string[];
}

export class Dispatcher {
  readonly #table: QueueTable;
  readonly #tasks: JobTable;
  /** By lease, those that have sent `workApart`. */
  readonly #workers = new Map<number, Queues>();
  #areTasksFirst = false;

  constructor(table: QueueTable, tasks: JobTable) {
    this.#table = table;
    this.#tasks = tasks;
  }

  hasMore(queues: Queues, skipped: readonly string[] = []): boolean {
    return this.#table.hasOpen(queues, skipped) || this.#hasTasksFor(queues);
  }

  /** If there are both enqueued jobs and tasks of `run` and `map`, they take turns. */
  take({ lease, count, idle, queues, skipped }: Demand, lossesMax?: number): Taken {
    const [hasJobs, hasTasks] = [this.#table.hasOpen(queues, skipped), this.#hasTasksFor(queues)];
    const takesJobs = hasJobs && !(hasTasks && this.#areTasksFirst);
    const assignments = takesJobs
      ? this.#table.take(lease, count, idle, queues, skipped, lossesMax)
      : this.#tasks.take(lease, hasTasks ? count : 0, lossesMax).assignments;
    if (hasJobs && hasTasks && assignments.length > 0) this.#areTasksFirst = takesJobs;
    const hasMore = this.hasMore(queues, skipped);
    const lastQueue = queues === null ? undefined : this.#table.queueOf(assignments.at(-1)?.[0] ?? 0);
    return lastQueue === undefined ? { assignments, hasMore } : { assignments, hasMore, lastQueue };
  }

  takeApart(demand: Demand, lossesMax: number, ignoresRivals: boolean): Taken {
    const { lease, queues, skipped } = demand;
    if (!this.#workers.has(lease)) this.#workers.set(lease, queues);
    const hasJobs = this.#table.hasOpen(queues, skipped);
    const yields = !ignoresRivals && this.#hasRival(lossesMax);
    const taken = this.take(demand, yields ? lossesOf.rival - 1 : lossesMax);
    const suspect =
      taken.hasMore && this.nextSuspect(queues && turnsAfter(queues, taken.lastQueue ?? ''), skipped);
    return { ...taken, ...(hasJobs && { hasJobs }), ...(suspect && { suspect }) };
  }

  nextSuspect(queues: Queues, skipped: readonly string[]): Suspect | null {
    const isTask =
      this.#hasTasksFor(queues) && (this.#areTasksFirst || !this.#table.hasOpen(queues, skipped));
    const losses = isTask ? this.#tasks.nextLosses : this.#table.nextLosses(queues, skipped);
    return losses < lossesOf.suspect ? null : [losses, this.#hasRival(losses)];
  }

  /** A worker of an earlier release never runs a task alone, so each of its tasks takes the blame. */
  leaseEnded(lease: number, cause: 'expired' | 'revoked'): void {
    const isShared =
      this.#workers.delete(lease) &&
      cause === 'expired' &&
      this.#attempts().filter(({ worker }) => worker === lease).length > 1;
    const end = isShared ? 'expired-shared' : cause;
    this.#tasks.leaseEnded(lease, end);
    if (this.#table.holdsAttempts) this.#table.leaseEnded(lease, end);
  }

  /** An idle worker has no lease, but gets one as soon as a job can start. A busy one of an earlier release may serve any queue. */
  unservedQueues(): UnservedQueue[] {
    const served = new Set([...this.#workers.values()].flat());
    if (served.has(null) || this.#attempts().some(({ worker }) => !this.#workers.has(worker))) return [];
    return this.#table.openQueues
      .filter(({ name }) => !served.has(name))
      .map(({ view }) => [view.name, view.counts.waiting, view.oldestSinceMs ?? 0]);
  }

  rows(): DispatcherRow[] {
    const workers = Array.from(this.#workers, (entry) => ['worker', ...entry] as const);
    return this.#areTasksFirst ? [...workers, ['tasksFirst']] : workers;
  }

  add(row: DispatcherRow): void {
    if (row[0] === 'worker') this.#workers.set(row[1], row[2]);
    else this.#areTasksFirst = true;
  }

  #hasTasksFor(queues: Queues): boolean {
    return this.#tasks.hasTurns && (queues?.includes(defaultQueue) ?? true);
  }

  #hasRival(losses: number): boolean {
    return losses >= lossesOf.rival && this.#attempts().some((other) => other.losses >= lossesOf.rival);
  }

  #attempts(): RunningTask[] {
    return [...this.#table.attempts(), ...this.#tasks.attempts()];
  }
}
