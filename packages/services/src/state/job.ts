/** One job in the replicated state: its unfinished tasks, and the events that its caller has not read. */
import { SortedMap } from '@quorate/consensus';
import type { Failure, JobEvent, JobTerms } from '../format/job-messages.ts';
import { ownCopyOf, type StoredValue, sizeOf } from '../format/value.ts';
import { firstBatch } from './batch.ts';
import { type Tier, tierOf, tiers } from './lost-workers.ts';

/** Its fields are a stored format. */
export interface Task {
  readonly job: number;
  readonly index: number;
  readonly input: StoredValue;
  /** Grows each time that a worker takes it. */
  attempt: number;
  failures: number;
  /** How often the lease of its worker has expired. */
  losses: number;
  /** The lease of its worker; 0 while it is queued. */
  worker: number;
  /** The position of its latest progress; 0 for none. */
  progressAt: number;
}

export type JobRow = readonly [
  number: number,
  terms: JobTerms,
  submitted: number,
  lastPosition: number,
  endsAtMs: number | null,
];

/** What the calls of queues need to know of a job with an id. The first version does not keep it. A stored format. */
export interface JobRecord {
  readonly openedAtMs: number;
  readonly finishedAtMs?: number;
  readonly attempts?: number;
  /** From version 8 on, if there were any. */
  readonly losses?: number;
  /** Of a job that has failed, for `retry`. */
  readonly input?: StoredValue;
}

/** The tasks of a job that wait for a worker, in the order of their indexes. */
class QueuedTasks {
  /** By tier. Most jobs only ever have the first. */
  readonly #tiers: (SortedMap<number, Task> | undefined)[] = [];

  get isEmpty(): boolean {
    return !this.#tiers.some((tasks) => tasks !== undefined && tasks.size > 0);
  }

  first(tierMax: Tier, tierMin: Tier = tiers.ordinary): Task | undefined {
    let first: Task | undefined;
    for (let tier: number = tierMin; tier <= tierMax; tier++) {
      const task = this.#tiers[tier]?.first()?.[1];
      if (task !== undefined && (first === undefined || task.index < first.index)) first = task;
    }
    return first;
  }

  add(task: Task): void {
    const tier = tierOf(task.losses);
    this.#tiers[tier] ??= new SortedMap();
    this.#tiers[tier].set(task.index, task);
  }

  delete(task: Task): void {
    this.#tiers[tierOf(task.losses)]?.delete(task.index);
  }
}

export class Job {
  readonly number: number;
  readonly terms: JobTerms;
  readonly tasks = new Map<number, Task>();
  readonly queued = new QueuedTasks();
  /** By position, in its order. */
  readonly events = new Map<number, JobEvent>();
  /** How many inputs it was given. */
  submitted: number;
  /** The lease time at which a result goes that was stored before version 7. Otherwise it is null. */
  endsAtMs: number | null;
  /** The wall time at which a later result goes. */
  expiresAtMs: number | undefined;
  trace: string | undefined;
  attemptTimeoutMs: number | undefined;
  record: JobRecord | undefined;
  #lastPosition: number;

  constructor([number, terms, submitted, lastPosition, endsAtMs]: JobRow) {
    this.number = number;
    this.terms = terms;
    this.submitted = submitted;
    this.#lastPosition = lastPosition;
    this.endsAtMs = endsAtMs;
  }

  get row(): JobRow {
    return [this.number, this.terms, this.submitted, this.#lastPosition, this.endsAtMs];
  }

  /** Of a job with an id. Undefined once it has completed, or has failed under the first version. */
  get input(): StoredValue | undefined {
    return (this.tasks.get(0) ?? this.record)?.input;
  }

  addResult({ index }: Task, result: StoredValue): void {
    this.addEvent([++this.#lastPosition, index, 'result', result]);
  }

  addFailure({ index, failures, losses }: Task, type: 'fail' | 'invalid', failure: Failure): void {
    this.addEvent([++this.#lastPosition, index, type, failure, failures + losses]);
  }

  recordEnd({ failures, losses, input }: Task, finishedAtMs: number, keepsLosses: boolean): void {
    const hasCompleted = this.events.get(this.#lastPosition)?.[2] === 'result';
    const outcome = hasCompleted ? { attempts: failures + losses + 1 } : { input };
    this.record = { openedAtMs: this.record?.openedAtMs ?? 0, finishedAtMs, ...outcome };
    if (keepsLosses && losses > 0) this.record = { ...this.record, losses };
  }

  /** Only the latest of a task is kept. */
  addProgress(task: Task, value: StoredValue): void {
    this.events.delete(task.progressAt);
    task.progressAt = ++this.#lastPosition;
    this.addEvent([task.progressAt, task.index, 'progress', value]);
  }

  addEvent(event: JobEvent): void {
    const [position, index, type, value] = event;
    const hasValue = type === 'result' || type === 'progress';
    this.events.set(position, hasValue ? [position, index, type, ownCopyOf(value)] : event);
  }

  eventsAfter(after: number): JobEvent[] {
    if (after >= this.#lastPosition) return [];
    const unread = [...this.events.values()].filter(([position]) => position > after);
    return firstBatch(unread, ([, , type, value]) =>
      type === 'result' || type === 'progress' ? sizeOf(value) : sizeOf((value as Failure).details),
    );
  }

  dropEventsThrough(through: number): void {
    for (const position of this.events.keys()) {
      if (position > through) return;
      this.events.delete(position);
    }
  }
}
