/** The way in which a worker runs tasks: in threads, or on its own event loop. */

import { CodedError } from '@quorate/core';
import type { Outcome } from '../format/job-messages.ts';
import type { StoredValue } from '../format/value.ts';
import type { AttemptSpan } from '../tracing.ts';

/** How long the module of a task may take to load. */
export const loadingMsMax = 30_000;

/** Why an attempt is aborted. After `timeout` its thread is not used again. */
export type AbortCause = 'cancel' | 'timeout' | 'shutdown';

/** How long an aborted task can keep running before its attempt is ended. */
export const graceMs = 1_000;

const abortMessages: Readonly<Record<AbortCause, string>> = {
  cancel: 'the task was aborted',
  timeout: 'the task was aborted because its attempt has timed out',
  shutdown: 'the task was aborted because its worker is shutting down',
};

export function abortReasonOf(cause: AbortCause): CodedError {
  return new CodedError('ERR_ABORTED', abortMessages[cause], {});
}

/**
 * A series of tasks that one thread runs in turn. `outcome` and `abort` refer to the task that began last.
 * Short tasks run in series, because a round trip to a thread costs more than they do.
 */
export interface RunningAttempt {
  /** Resolves when the code has ended, in whatever way. Undefined: it never began, and has to be handed back. */
  readonly outcome: Promise<Outcome | undefined>;
  /**
   * Lets no further task begin. It has to be called before `abort`.
   * @returns the outcomes of the tasks before the one that began last
   */
  cut(): Outcome[];
  abort(cause: AbortCause): void;
}

export interface TaskInput {
  readonly input: StoredValue;
  readonly jobId: string | undefined;
  /** What the job carries. */
  readonly trace: string | undefined;
  /** Only a single task gets one from its worker, which also ends it. */
  readonly span: AttemptSpan | undefined;
}

export interface TaskRunner {
  /**
   * At most `concurrency` series run at a time. The first task counts as begun at once.
   * @param onBegin Called when the module has been loaded and the function of the task is called.
   */
  start(
    module: string,
    inputs: readonly TaskInput[],
    onProgress: (value: StoredValue, at: number) => void,
    onBegin?: () => void,
  ): RunningAttempt;
  /** Ends the threads. It is called when no attempt runs, and a later `start` gets new ones. */
  close(): Promise<void>;
}
