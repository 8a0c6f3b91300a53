/**
 * A node's worker while there are tasks: under one lease it takes them and reports on them, both in one command.
 *
 * It runs in the node's thread and the tasks do not, so nothing that a task does keeps the lease from being renewed.
 */
import { CodedError } from '@quorate/core';
import { pause, whenAborted } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { Taken } from '../job-messages.ts';
import { LeaseKeeper } from '../lease/lease-keeper.ts';
import { commandKind } from '../message.ts';
import { HeldTasks } from './held-tasks.ts';
import type { TaskRunner } from './task-runner.ts';
import { Wakeup } from './wakeup.ts';
import type { WorkerSettings } from './worker-settings.ts';

/** How often it reports progress, and asks which of its jobs were cancelled. */
const reviewEveryMs = 100;
/** After this long without a task, the worker releases its lease and its threads. */
const idleMsMax = 5_000;

export class Worker {
  readonly #root: ServiceGroup;
  readonly #ttlMs: number;
  readonly #call: Call;
  readonly #wakeup = new Wakeup();
  readonly #tasks: HeldTasks;
  #mayFindTasks = true;
  #isReportDue = false;
  #idleMsMax = idleMsMax;
  #busyAtMs: number;

  constructor(root: ServiceGroup, runner: TaskRunner, settings: WorkerSettings, stopped: AbortSignal) {
    this.#root = root;
    this.#ttlMs = settings.ttlMs;
    this.#call = new Call(root.clock, {}).endsWith(stopped);
    this.#tasks = new HeldTasks(root, runner, settings.concurrency, () => this.#wakeup.wake());
    this.#busyAtMs = root.clock.nowMs();
  }

  /** Resolves when it has been idle for long. Rejects when it has lost its lease, or does not know what it has taken. */
  async work(): Promise<void> {
    using call = this.#call;
    // The worker keeps running without a leader. The cluster rejects stale attempts, so the lease needs no local expiry.
    const terms = { ttlMs: this.#ttlMs, graceMs: Number.POSITIVE_INFINITY };
    const lease = await LeaseKeeper.grant(this.#root, terms, call);
    call.endsWith(lease.ended);
    whenAborted(call.signal, () => this.#wakeup.wake());
    void this.#reviewOften();
    this.#dropCancelledOften().catch((error: unknown) => call.abort(error));
    try {
      await this.#exchangeUntilIdle(lease.id);
    } finally {
      call.abort(new CodedError('ERR_STOPPED', 'the worker has ended', {}));
      // A lease that could not be revoked expires.
      await Promise.all([lease.revoke({}).catch(() => undefined), this.#tasks.close()]);
    }
  }

  endWhenIdle(): void {
    this.#idleMsMax = 0;
  }

  get isDraining(): boolean {
    return this.#tasks.isDraining;
  }

  /** Takes no further tasks, and hands back those that have not finished after `drainMs`. Then `work` resolves. */
  drain(drainMs: number): void {
    this.endWhenIdle();
    this.#tasks.drain(drainMs);
    this.#wakeup.wake();
  }

  async #exchangeUntilIdle(lease: number): Promise<void> {
    const [call, tasks, { clock }] = [this.#call, this.#tasks, this.#root];
    for (;;) {
      call.throwIfAborted();
      if (!tasks.isEmpty) this.#busyAtMs = clock.nowMs();
      const takes = this.#mayFindTasks && tasks.wanted > 0;
      if ((tasks.isRunningLow && (takes || tasks.hasReports)) || (this.#isReportDue && tasks.hasReports))
        await this.#exchange(lease);
      else if (tasks.isEmpty && clock.nowMs() - this.#busyAtMs >= this.#idleMsMax) return;
      else await this.#wakeup.changed();
    }
  }

  async #exchange(lease: number): Promise<void> {
    this.#isReportDue = false;
    const command = [commandKind.work, lease, this.#tasks.takeReports(), this.#tasks.wanted] as const;
    const { assignments, hasMore } = await this.#call.step((options) =>
      this.#root.propose<Taken>(command, options),
    );
    this.#tasks.add(assignments);
    if (hasMore || !this.#mayFindTasks) return;
    this.#mayFindTasks = false;
    this.#root.waitFor(['queuedTasks'], this.#call).then(
      () => {
        this.#mayFindTasks = true;
        this.#wakeup.wake();
      },
      (error: unknown) => this.#call.abort(error),
    );
  }

  async #reviewOften(): Promise<void> {
    const { signal } = this.#call;
    while (!signal.aborted) {
      await pause(this.#root.clock, reviewEveryMs, signal);
      this.#tasks.review();
      this.#isReportDue = this.#tasks.hasReports;
      this.#wakeup.wake();
    }
  }

  async #dropCancelledOften(): Promise<never> {
    for (;;) {
      await this.#call.step(() => pause(this.#root.clock, reviewEveryMs, this.#call.signal));
      const { jobs } = this.#tasks;
      if (jobs.length === 0) continue;
      // A session reads a state that has its own takes, so a job that is missing there has ended.
      const ended = await this.#call.step((options) =>
        this.#root.query<number[]>(['endedJobs', jobs], { ...options, consistency: 'session' }),
      );
      this.#tasks.drop(ended);
    }
  }
}
