/** The way in which a worker runs tasks: in threads on a real node, in virtual time on a simulated one. */

import type { Outcome } from '../job-messages.ts';
import type { StoredValue } from '../value.ts';

/** How long the module of a task may take to load. */
export const loadingMsMax = 30_000;

/** Why an attempt is aborted. After `timeout` its thread is not used again. */
export type AbortCause = 'cancel' | 'timeout' | 'shutdown';

export interface RunningAttempt {
  /** Resolves when the code has ended, in whatever way. */
  readonly outcome: Promise<Outcome>;
  abort(cause: AbortCause): void;
}

export interface TaskRunner {
  /**
   * At most `concurrency` attempts run at a time.
   * @param onBegin Called when the module has been loaded and the function of the task is called.
   */
  start(
    module: string,
    input: StoredValue,
    onProgress: (value: StoredValue) => void,
    onBegin?: () => void,
  ): RunningAttempt;
  /** Called when no attempt runs. */
  close(): Promise<void>;
}
