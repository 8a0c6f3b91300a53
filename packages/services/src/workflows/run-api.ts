/** The options and results of `Workflows`. */
import type { CallOptions } from '@quorate/consensus';
import type { ScheduleOptions } from '../jobs/queue/queue-options.ts';

/** The options of {@link Workflows.open}. */
export interface WorkflowsOptions extends CallOptions {
  /** With `false`, this process only starts and reads runs, and needs rights only to the workflow's group. Default: `true`. */
  readonly work?: boolean | undefined;
  /**
   * Whether this process continues a run itself when it has called `start`, `notify` or `append`, and has a free slot.
   * With `false` it enqueues a job, so that steps which compute for long spread over idle processes. Default: that of `work`.
   */
  readonly eager?: boolean | undefined;
  /** How many runs this process works on at a time. Runs that wait do not count. Default: 100. */
  readonly concurrency?: number | undefined;
  /** After this long, the steps of a process that has died continue elsewhere. The default is that of jobs. */
  readonly ttlMs?: number | undefined;
}

/** The options of {@link Workflows.at}. */
export interface WorkflowRunOptions extends CallOptions {
  /** Makes `append` safe to repeat: with the same key, it returns the same round for as long as the run is kept. The other calls need no key. */
  readonly idempotencyKey?: string | readonly string[] | undefined;
}

/** The options of {@link Workflows.schedule}. Pass either `cron` or `everyMs`. */
export type WorkflowScheduleOptions = CallOptions & Pick<ScheduleOptions, 'cron' | 'timezone' | 'everyMs'>;

/** One run, from {@link Workflows.at}. Its methods fail with `ERR_NOT_FOUND` if it does not exist, except for `start` and `remove`. */
export interface WorkflowRun<Input = unknown, Result = unknown> {
  /**
   * Resolves when the run is durable. It is safe to repeat only while the run is kept: once `keepMs` has passed after
   * its end, or after `remove`, it begins a new run, whose steps have new keys.
   * @throws `ERR_CONFLICT` if the run has another input.
   */
  start(input: Input): Promise<void>;
  /**
   * Waits for the end, without a default timeout.
   * @throws `ERR_TASK_FAILED`, whose `cause` is the error of the run, or `ERR_ABORTED` if it was cancelled.
   */
  result(): Promise<Result>;
  /**
   * Sets a notice, once for each name. It is safe to repeat.
   * @throws `ERR_CONFLICT` if the notice has another value, or is new and the run has ended.
   */
  notify(name: string, value?: unknown): Promise<void>;
  /**
   * Adds a value to the rounds of a name, and returns its round, from 0. It is safe to repeat only with an `idempotencyKey`.
   * @throws `ERR_CONFLICT` if the run has ended or was cancelled.
   */
  append(name: string, value?: unknown): Promise<number>;
  /** Stops the run and undoes it. It resolves when the request is durable, and has no effect on a run that has ended. */
  cancel(): Promise<void>;
  /**
   * Deletes a run that has ended. With `force` it deletes any run, and cancels its children, but undoes nothing.
   * @throws `ERR_CONFLICT` without `force` if the run has not ended. After `cancel`, wait for its `result`.
   */
  remove(options?: { readonly force?: boolean | undefined }): Promise<void>;
  /**
   * Tries a stuck run now. With `force`, a run that is stuck at a failing undo gives up that one undo. Any other run from
   * then on ignores differing arguments and entries that the code does not ask for, and runs the steps that its history
   * lacks. That can repeat a step which was renamed.
   * @throws `ERR_CONFLICT` for `force` while the run is `running`.
   */
  retry(options?: { readonly force?: boolean | undefined }): Promise<void>;
}

/** The state of a run. */
export interface WorkflowInfo<Result = unknown> {
  readonly id: string;
  readonly status: 'running' | 'waiting' | 'stuck' | 'completed' | 'failed' | 'cancelled';
  /** That of the code which started the run. If the starter has not told it, it is 0 until a worker has begun the run. */
  readonly version: number;
  readonly startedAtMs: number;
  readonly endedAtMs: number | undefined;
  /** For a run that is `waiting`: the first 20 notices, sleeps, calls and children. */
  readonly waitingFor: readonly string[];
  /** Why the run is `stuck`. */
  readonly problem: string | undefined;
  readonly result: Result | undefined;
  /** Why the run has failed, or that it was cancelled. */
  readonly error: Error | undefined;
  /** The first 50 errors of its undos, if any has failed. Such a run is kept until it is removed. */
  readonly undoErrors: readonly Error[] | undefined;
}

/** An entry of a run's history. A step has one when an attempt ends, and a sleep, call, child, undo or step with an undo also when it starts. */
export interface WorkflowEvent {
  readonly atMs: number;
  readonly type: 'started' | 'notified' | 'cancelling' | 'completed' | 'failed' | 'cancelled';
  /** `run`, or what the entry is about, such as `step charge #1` or `notice shipped`. It is for people, and may change. */
  readonly name: string;
  /** The input, result or notice. */
  readonly value?: unknown;
  readonly error?: Error | undefined;
  /** How long the attempt of a step has taken. */
  readonly tookMs?: number | undefined;
  /** When a sleep ends, or a failed step is retried. */
  readonly dueAtMs?: number | undefined;
  /** The actor that is called, or the child. */
  readonly target?: { readonly name: string; readonly id: string } | undefined;
}
