/** The workers in the replicated state: what each one takes next from the two tables of jobs, and what its loss means. */
import type { Suspect, Taken, Watch } from '../../format/job-messages.ts';
import { defaultQueue, turnsAfter, type UnservedQueue } from '../../format/queue-messages.ts';
import type { JobTable } from '../job-table.ts';
import {
  lossesOf,
  type RunningTask,
  type TaskKey,
  type Tier,
  tiers,
  type WaitingTask,
} from '../lost-workers.ts';
import type { MachineContext } from '../machine-context.ts';
import { PrimeSuspectWatch, type PrimeSuspectWatchRow } from './prime-suspect-watch.ts';
import type { Demand, QueueTable, Selection } from './queue-table.ts';

type Queues = Selection['queues'];

export type DispatcherRow =
  | readonly ['worker', lease: number, queues: Queues]
  | readonly ['watcher', lease: number]
  /** The tasks of `run` and `map` have the next turn. */
  | readonly ['tasksFirst']
  | PrimeSuspectWatchRow;

export class Dispatcher {
  readonly #table: QueueTable;
  readonly #tasks: JobTable;
  readonly #watch: PrimeSuspectWatch;
  /** By lease, those that have sent `workApart` or `workBeside`. */
  readonly #workers = new Map<number, Queues>();
  /** The leases of those that have sent `workBeside`. */
  readonly #watchers = new Set<number>();
  #areTasksFirst = false;

  constructor(context: MachineContext, table: QueueTable, tasks: JobTable) {
    this.#table = table;
    this.#tasks = tasks;
    this.#watch = new PrimeSuspectWatch(context);
  }

  hasMore(selection: Selection): boolean {
    return this.#table.hasOpen(selection) || this.#hasTasksFor(selection);
  }

  /** If there are both enqueued jobs and tasks of `run` and `map`, they take turns. */
  take(demand: Demand): Taken {
    const [hasJobs, hasTasks] = [this.#table.hasOpen(demand), this.#hasTasksFor(demand)];
    const takesJobs = hasJobs && !(hasTasks && this.#areTasksFirst);
    const assignments = takesJobs
      ? this.#table.take(demand)
      : this.#tasks.take(demand.lease, hasTasks ? demand.count : 0, demand).assignments;
    if (hasJobs && hasTasks && assignments.length > 0) this.#areTasksFirst = takesJobs;
    const hasMore = this.hasMore(demand);
    const lastQueue = demand.queues === null ? undefined : this.#table.queueOf(assignments.at(-1)?.[0] ?? 0);
    return lastQueue === undefined ? { assignments, hasMore } : { assignments, hasMore, lastQueue };
  }

  /** See the command `workBeside`. */
  takeBeside(demand: Demand, kept: Watch | null): Taken {
    const { lease, queues, count, idle } = demand;
    if (!this.#workers.has(lease)) this.#workers.set(lease, queues);
    this.#watchers.add(lease);
    this.#watch.keep(lease, kept);
    const hasJobs = this.#table.hasOpen({ queues, skipped: demand.skipped });
    const next = count > 0 ? this.#nextPrimeSuspect(demand) : undefined;
    const primeSuspect: Taken['rival'] = next && [
      this.#table.takeOne(lease, next) ?? this.#tasks.takeOne(lease, next),
      this.#watch.begin(next, lease),
    ];
    const admitted = this.#admitted(demand);
    const taken = this.take(
      primeSuspect === undefined
        ? admitted
        : { ...admitted, count: primeSuspect[1] === 'trial' ? 0 : count - 1, idle: idle - 1 },
    );
    const waiting = this.#firstHeld(demand);
    return {
      ...taken,
      hasMore: taken.hasMore || this.#nextPrimeSuspect(demand) !== undefined,
      ...(hasJobs && { hasJobs }),
      ...(primeSuspect && { rival: primeSuspect }),
      ...(waiting && { waiting: [waiting.module, waiting.id, waiting.losses] }),
    };
  }

  /** See the query `isHeldBack`. */
  isHeldBack(selection: Selection): boolean {
    return (
      !this.hasMore(this.#admitted(selection)) &&
      this.#nextPrimeSuspect(selection) === undefined &&
      this.#firstHeld(selection) !== undefined
    );
  }

  /** See the command `workApart`. */
  takeApart(demand: Demand, lossesMax: number, ignoresPrimeSuspects: boolean): Taken {
    const { lease, queues, skipped } = demand;
    if (!this.#workers.has(lease)) this.#workers.set(lease, queues);
    const hasJobs = this.#table.hasOpen(demand);
    const yields = !ignoresPrimeSuspects && this.#hasPrimeSuspectApart(lossesMax);
    const taken = this.take({ ...demand, lossesMax: yields ? lossesOf.primeSuspectApart - 1 : lossesMax });
    const suspect =
      taken.hasMore &&
      this.nextSuspect({ queues: queues && turnsAfter(queues, taken.lastQueue ?? ''), skipped });
    return { ...taken, ...(hasJobs && { hasJobs }), ...(suspect && { suspect }) };
  }

  nextSuspect(selection: Selection): Suspect | null {
    const isTask = this.#hasTasksFor(selection) && (this.#areTasksFirst || !this.#table.hasOpen(selection));
    const losses = isTask ? this.#tasks.nextLosses : this.#table.nextLosses(selection);
    return losses < lossesOf.suspect ? null : [losses, this.#hasPrimeSuspectApart(losses)];
  }

  leaseEnded(lease: number, cause: 'expired' | 'revoked'): void {
    const end = cause === 'revoked' || this.#blames(lease) ? cause : 'expired-blameless';
    this.#watch.keep(lease, null);
    this.#workers.delete(lease);
    this.#watchers.delete(lease);
    this.#tasks.leaseEnded(lease, end);
    if (this.#table.holdsAttempts) this.#table.leaseEnded(lease, end);
  }

  /** An idle worker has no lease, but gets one as soon as a job can start. A busy one whose lease names no queues may serve any. */
  unservedQueues(): UnservedQueue[] {
    const served = new Set([...this.#workers.values()].flat());
    if (served.has(null) || this.#attempts().some(({ worker }) => !this.#workers.has(worker))) return [];
    return this.#table.openQueues
      .filter(({ name }) => !served.has(name))
      .map(({ view }) => [view.name, view.counts.waiting, view.oldestSinceMs ?? 0]);
  }

  rows(): DispatcherRow[] {
    return [
      ...Array.from(this.#workers, (entry) => ['worker', ...entry] as const),
      ...Array.from(this.#watchers, (lease) => ['watcher', lease] as const),
      ...(this.#areTasksFirst ? [['tasksFirst'] as const] : []),
      ...this.#watch.rows(),
    ];
  }

  add(row: DispatcherRow): void {
    if (row[0] === 'worker') this.#workers.set(row[1], row[2]);
    else if (row[0] === 'watcher') this.#watchers.add(row[1]);
    else if (row[0] === 'rivalWatch') this.#watch.add(row);
    else this.#areTasksFirst = true;
  }

  /**
   * Whether the tasks of a lost worker take the blame. A worker that sends `workApart` has no trials, so its only task does.
   * One of an even earlier release never runs a task alone, so each of its tasks does.
   */
  #blames(lease: number): boolean {
    if (this.#watchers.has(lease)) return this.#watch.workerLost(lease, this.#attempts());
    return !this.#workers.has(lease) || this.#attempts().filter(({ worker }) => worker === lease).length <= 1;
  }

  #admitted<Wanted extends Selection>(wanted: Wanted): Wanted {
    return this.#watch.holdsSuspects ? { ...wanted, suspects: 0 } : wanted;
  }

  #nextPrimeSuspect(selection: Selection): WaitingTask | undefined {
    return this.#watch.next((key) => this.#findSuspect(selection, tiers.primeSuspect, key));
  }

  #firstHeld(selection: Selection): WaitingTask | undefined {
    return this.#findSuspect(selection, tiers.suspect) ?? this.#findSuspect(selection, tiers.primeSuspect);
  }

  #findSuspect(selection: Selection, tier: Tier, key?: TaskKey): WaitingTask | undefined {
    const job = this.#table.findSuspect(selection, tier, key);
    return job ?? (servesTasks(selection) ? this.#tasks.findSuspect(tier, key) : undefined);
  }

  #hasTasksFor(selection: Selection): boolean {
    return this.#tasks.hasTurns(selection) && servesTasks(selection);
  }

  #hasPrimeSuspectApart(losses: number): boolean {
    const { primeSuspectApart } = lossesOf;
    return losses >= primeSuspectApart && this.#attempts().some((other) => other.losses >= primeSuspectApart);
  }

  #attempts(): RunningTask[] {
    return [...this.#table.attempts(), ...this.#tasks.attempts()];
  }
}

/** The tasks of `run` and `map` count as jobs of the default queue. */
function servesTasks({ queues }: Selection): boolean {
  return queues?.includes(defaultQueue) ?? true;
}
