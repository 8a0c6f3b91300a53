/** The finished jobs that are kept only because a durable actor awaits their outcome, by the outbox that they came from. */
import { SortedMap } from '@quorate/consensus';
import { RankedSet } from '../../collections/ranked-set.ts';
import { termAt } from '../../format/queue-messages.ts';
import { isRecord, type QueuedJob } from './queued-job.ts';

/** It decides the results of commands, so it never changes. */
const recordKeptMs = 30 * 86_400_000;

export class AwaitedJobs {
  readonly #byOutbox = new SortedMap<string, RankedSet>();

  add(job: QueuedJob): void {
    const jobs = this.#byOutbox.get(outboxOf(job)) ?? new RankedSet();
    jobs.add(keptUntilMs(job), job.number);
    this.#byOutbox.set(outboxOf(job), jobs);
  }

  delete(job: QueuedJob): void {
    const jobs = this.#byOutbox.get(outboxOf(job));
    jobs?.delete(keptUntilMs(job), job.number);
    if (jobs?.first === undefined) this.#byOutbox.delete(outboxOf(job));
  }

  of(outbox: string): Iterable<number> {
    return this.#byOutbox.get(outbox) ?? [];
  }

  /** The first of `outboxes` after `after` with a job whose `keepMs` has passed, and the numbers of its jobs, the most overdue first. */
  firstOverdue(
    outboxes: ReadonlySet<string>,
    after: string,
    nowMs: number,
  ): readonly [outbox: string, jobs: Iterable<number>] | undefined {
    for (const [outbox, jobs] of this.#byOutbox.range(after))
      if (outbox !== after && jobs.firstRank <= nowMs && outboxes.has(outbox)) return [outbox, jobs];
    return undefined;
  }
}

export function keptUntilMs(job: QueuedJob): number {
  return job.atMs + (isRecord(job) ? recordKeptMs : job.terms[termAt.keepMs]);
}

export function outcomesTopicOf(outbox: string): string {
  return `outcomes/${outbox}`;
}

/** The id of such a job is the name of its outbox, a hyphen and a number. */
export function outboxOf({ id }: QueuedJob): string {
  return id.slice(0, id.lastIndexOf('-'));
}
