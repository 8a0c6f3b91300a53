/** One named queue in the replicated state: the order of its waiting jobs, its limits and its counts. */
import { SortedMap } from '@quorate/consensus';
import { RankedSet } from '../../collections/ranked-set.ts';
import type { JobState, QueueSettings, QueueView } from '../../format/queue-messages.ts';
import type { QueuedJob } from './queued-job.ts';
import { WaitingOrder } from './waiting-order.ts';

/** A stored format. */
export type NamedQueueRow = readonly [
  name: string,
  settings: Required<QueueSettings>,
  failedAttempts: number,
];

export class NamedQueue {
  readonly name: string;
  readonly waiting = new WaitingOrder();
  settings: Required<QueueSettings> = { concurrency: 0, rateLimit: [0, 0], paused: false };
  failedAttempts = 0;
  /** Whether only a worker that names it serves it. */
  isReserved = false;
  /** The attempts that workers hold. That of a cancelled job counts until its worker has stopped it. */
  attempts = 0;
  readonly #counts: Record<JobState, number> = {
    delayed: 0,
    waiting: 0,
    running: 0,
    completed: 0,
    failed: 0,
    cancelled: 0,
  };
  #size = 0;
  readonly #byAge = new RankedSet();
  /** How many attempts began in each millisecond of the rate limit's window, which slides. */
  readonly #starts = new SortedMap<number, number>();
  #started = 0;

  constructor(name: string) {
    this.name = name;
  }

  get hasLimit(): boolean {
    return this.settings.concurrency + this.settings.rateLimit[0] > 0;
  }

  get isUnused(): boolean {
    return this.#size + this.attempts === 0 && !this.hasLimit && !this.settings.paused && !this.isReserved;
  }

  get row(): NamedQueueRow {
    return [this.name, this.settings, this.failedAttempts];
  }

  get view(): QueueView {
    const { name, failedAttempts, settings } = this;
    const oldestSinceMs = this.#counts.waiting === 0 ? null : this.#byAge.firstRank;
    return { name, counts: { ...this.#counts }, oldestSinceMs, failedAttempts, settings };
  }

  /** The time from which a job may start: 0 for now, infinite if time alone does not allow one. */
  get opensAtMs(): number {
    const { concurrency, rateLimit, paused } = this.settings;
    if (paused || this.#counts.waiting === 0 || !this.hasRoom(concurrency)) return Number.POSITIVE_INFINITY;
    return this.isWithinRate(rateLimit[0]) ? 0 : (this.#starts.first()?.[0] ?? 0) + rateLimit[1];
  }

  /** Forgets the starts that have left the window. */
  slideTo(nowMs: number): void {
    const perMs = this.settings.rateLimit[1];
    for (let first = this.#starts.first(); first && first[0] + perMs <= nowMs; first = this.#starts.first()) {
      this.#starts.delete(first[0]);
      this.#started -= first[1];
    }
  }

  /** Starts that lie in the future count as having happened now. */
  rewindTo(nowMs: number): void {
    for (const [atMs, count] of [...this.#starts.range(nowMs + 1)]) {
      this.#starts.delete(atMs);
      this.#started -= count;
      this.addStarts(nowMs, count);
    }
  }

  hasRoom(concurrency: number): boolean {
    return concurrency === 0 || this.attempts < concurrency;
  }

  isWithinRate(max: number): boolean {
    return max === 0 || this.#started < max;
  }

  addStarts(atMs: number, count: number): void {
    this.#starts.set(atMs, (this.#starts.get(atMs) ?? 0) + count);
    this.#started += count;
  }

  starts(): Iterable<readonly [atMs: number, count: number]> {
    return this.#starts.range();
  }

  add(job: QueuedJob): void {
    this.#size += 1;
    this.#counts[job.state] += 1;
    if (job.state !== 'waiting') return;
    this.waiting.add(job);
    this.#byAge.add(job.atMs, job.number);
  }

  delete(job: QueuedJob): void {
    this.#size -= 1;
    this.#counts[job.state] -= 1;
    if (job.state !== 'waiting') return;
    this.waiting.delete(job);
    this.#byAge.delete(job.atMs, job.number);
  }
}
