/** The way in which a worker runs tasks: in threads on a real node, in virtual time on a simulated one. */

import type { Outcome } from '../job-messages.ts';
import type { StoredValue } from '../value.ts';

export interface RunningAttempt {
  /** Resolves when the code has ended, in whatever way. */
  readonly outcome: Promise<Outcome>;
  abort(): void;
}

export interface TaskRunner {
  /** At most `concurrency` attempts run at a time. */
  start(module: string, input: StoredValue, onProgress: (value: StoredValue) => void): RunningAttempt;
  /** Called when no attempt runs. */
  close(): Promise<void>;
}
