/**
 * The tasks that a worker has taken: it runs them, and collects what it has to report.
 *
 * Short tasks are taken ahead, so that a thread does not wait for the log between two. Those that then wait for long are
 * given back, since other nodes may be idle.
 */
import { etcdCommandBytesMax } from '@quorate/consensus/internal';
import type { Clock, Timer } from '@quorate/core';
import type { ServiceGroup } from '../client/service-group.ts';
import { type Assignment, failureOf, type News, type Outcome, type Report } from '../job-messages.ts';
import { firstBatch, itemBytes } from '../state/batch.ts';
import { bytesOf, fromThread, type StoredValue } from '../value.ts';
import { finalOutcome } from './failure.ts';
import type { AbortCause, RunningAttempt, TaskRunner } from './task-runner.ts';
import { startTimed } from './timed-attempt.ts';

/** So much work is taken ahead for each thread. */
const aheadMs = 200;
const aheadMax = 512;
const waitsMsMax = 500;
/** Counted for each put, so that small ones are bounded in number too. */
const putBytes = itemBytes / 4;

export class HeldTasks {
  readonly #clock: Clock;
  readonly #outcomeBytesMax: number;
  readonly #runner: TaskRunner;
  readonly #concurrency: number;
  readonly #onChange: () => void;
  #waiting: { readonly assignment: Assignment; readonly sinceMs: number }[] = [];
  readonly #running = new Map<Assignment, RunningAttempt>();
  readonly #aborted = new WeakSet<Assignment>();
  /** Those that have failed, until that is reported. */
  readonly #backingOff = new Map<Assignment, { readonly timer: Timer; readonly report: () => void }>();
  readonly #progress = new Map<Assignment, StoredValue>();
  readonly #reports: Report[] = [];
  /** Of the latest tasks. Until some have ended, they count as long. */
  #meanMs = waitsMsMax;
  /** One for each call of `drain`. */
  readonly #drainTimers: Timer[] = [];

  constructor(
    { clock, isOnEtcd }: Pick<ServiceGroup, 'clock' | 'isOnEtcd'>,
    runner: TaskRunner,
    concurrency: number,
    onChange: () => void,
  ) {
    this.#clock = clock;
    this.#outcomeBytesMax = isOnEtcd ? etcdCommandBytesMax - itemBytes : Number.POSITIVE_INFINITY;
    this.#runner = runner;
    this.#concurrency = concurrency;
    this.#onChange = onChange;
  }

  get isEmpty(): boolean {
    return this.#running.size + this.#backingOff.size + this.#reports.length === 0;
  }

  get hasReports(): boolean {
    return this.#reports.length > 0;
  }

  /** While it is not, reports and takes can wait, and so make larger batches. */
  get isRunningLow(): boolean {
    return this.#waiting.length <= this.#ahead / 2;
  }

  get isDraining(): boolean {
    return this.#drainTimers.length > 0;
  }

  /** How many more it should take. */
  get wanted(): number {
    if (this.isDraining) return 0;
    return Math.max(0, this.#concurrency + this.#ahead - this.#running.size - this.#waiting.length);
  }

  /** How many more could start immediately. */
  get idle(): number {
    return Math.max(0, this.#concurrency - this.#running.size - this.#waiting.length);
  }

  get jobs(): number[] {
    const all = [...this.#running.keys(), ...this.#waiting.map(({ assignment }) => assignment)];
    return [...new Set(all.map(([job]) => job))];
  }

  add(assignments: readonly Assignment[]): void {
    const sinceMs = this.#clock.nowMs();
    for (const assignment of assignments) this.#waiting.push({ assignment, sinceMs });
    if (this.isDraining) this.#releaseWaiting();
    else this.#startWaiting();
  }

  addReport(report: Report): void {
    this.#reports.push(report);
  }

  takeReports(): Report[] {
    return this.#reports.splice(0, firstBatch(this.#reports, ([, , , news]) => bytesOfNews(news)).length);
  }

  /** Reports the latest progress, and gives back what has waited too long. */
  review(): void {
    for (const assignment of this.#progress.keys()) this.#reportProgress(assignment);
    const [first] = this.#waiting;
    if (first === undefined || this.#clock.nowMs() - first.sinceMs < waitsMsMax) return;
    this.#releaseWaiting();
    this.#meanMs = waitsMsMax;
  }

  /** Stops the tasks of these jobs. Each is released once it has ended, and counts against the limit of its queue until then. */
  drop(jobs: readonly number[]): void {
    const dropped = new Set(jobs);
    for (const { assignment } of this.#waiting)
      if (dropped.has(assignment[0])) this.#report(assignment, ['release']);
    this.#waiting = this.#waiting.filter(({ assignment }) => !dropped.has(assignment[0]));
    for (const assignment of this.#running.keys())
      if (dropped.has(assignment[0])) this.#abort(assignment, 'cancel');
  }

  /**
   * Starts no further task, and aborts those that still run after `drainMs`. Their outcomes are not reported, because a task
   * may return early when it is aborted. They are handed back, which does not count as a lost attempt.
   */
  drain(drainMs: number): void {
    const abortAll = (): void => {
      for (const assignment of this.#running.keys()) this.#abort(assignment, 'shutdown');
    };
    this.#drainTimers.push(this.#clock.after(drainMs, abortAll));
    this.#releaseWaiting();
    for (const { report } of this.#backingOff.values()) report();
  }

  async close(): Promise<void> {
    this.drop(this.jobs);
    for (const { timer } of this.#backingOff.values()) timer.cancel();
    for (const timer of this.#drainTimers) timer.cancel();
    await Promise.all(Array.from(this.#running.values(), ({ outcome }) => outcome));
    await this.#runner.close();
  }

  get #ahead(): number {
    return Math.min(aheadMax, this.#concurrency * Math.floor(aheadMs / this.#meanMs));
  }

  #abort(assignment: Assignment, cause: AbortCause): void {
    if (this.#aborted.has(assignment)) return;
    this.#aborted.add(assignment);
    this.#running.get(assignment)?.abort(cause);
  }

  #releaseWaiting(): void {
    for (const { assignment } of this.#waiting.splice(0)) this.#report(assignment, ['release']);
  }

  #startWaiting(): void {
    while (this.#running.size < this.#concurrency) {
      const next = this.#waiting.shift();
      if (next === undefined) return;
      const { assignment } = next;
      const [, , , module, input, , timeoutMs = 0] = assignment;
      const startedAtMs = this.#clock.nowMs();
      const start = (onBegin?: () => void): RunningAttempt =>
        this.#runner.start(module, input, (value) => this.#progress.set(assignment, value), onBegin);
      const attempt = timeoutMs === 0 ? start() : startTimed(this.#clock, timeoutMs, start);
      this.#running.set(assignment, attempt);
      void attempt.outcome.then((outcome) => {
        this.#meanMs += (Math.min(this.#clock.nowMs() - startedAtMs, 2 * waitsMsMax) - this.#meanMs) / 4;
        this.#running.delete(assignment);
        this.#reportProgress(assignment);
        if (this.#aborted.has(assignment)) this.#report(assignment, ['release']);
        else this.#reportOutcome(assignment, this.#fitting(outcome));
        this.#startWaiting();
        this.#onChange();
      });
    }
  }

  /** A command that is rejected for its size would cost the worker its lease, and the task would run again for ever. */
  #fitting(outcome: Outcome): Outcome {
    if (bytesOfNews(outcome) <= this.#outcomeBytesMax) return outcome;
    const allowed = `at most ${this.#outcomeBytesMax} bytes together, counting ${putBytes} more for each put`;
    return finalOutcome(
      failureOf(`the result and the puts are too large for storage.etcd; allowed: ${allowed}`),
    );
  }

  #reportOutcome(assignment: Assignment, outcome: Outcome): void {
    const [, , , , , backOffMs] = assignment;
    if (outcome[0] !== 'fail' || backOffMs === 0 || this.isDraining) return this.#report(assignment, outcome);
    const report = (): void => {
      timer.cancel();
      this.#backingOff.delete(assignment);
      this.#report(assignment, outcome);
      this.#onChange();
    };
    const timer = this.#clock.after(backOffMs, report);
    this.#backingOff.set(assignment, { timer, report });
  }

  #reportProgress(assignment: Assignment): void {
    const value = this.#progress.get(assignment);
    if (value === undefined) return;
    this.#progress.delete(assignment);
    this.#report(assignment, ['progress', value]);
  }

  #report([job, index, attempt]: Assignment, news: News): void {
    this.#reports.push([job, index, attempt, withTypesMarked(news)]);
  }
}

function withTypesMarked(news: News): News {
  if (news[0] === 'progress') return ['progress', fromThread(news[1])];
  if (news[0] !== 'complete') return news;
  return ['complete', fromThread(news[1]), news[2].map(([key, value]) => [key, fromThread(value)])];
}

function bytesOfNews(news: News): number {
  switch (news[0]) {
    case 'complete':
      return news[2].reduce(
        (sum, [key, value]) => sum + putBytes + bytesOf(key) + bytesOf(value),
        bytesOf(news[1]),
      );
    case 'fail':
    case 'invalid':
      return Object.values<StoredValue>({ ...news[1] }).reduce<number>((sum, text) => sum + bytesOf(text), 0);
    case 'progress':
      return bytesOf(news[1]);
    default:
      return 0;
  }
}
