/** A job queue that `peers --workload jobs` measures. */
import type { Peer } from '../peer.ts';

/**
 * `enqueue` stores jobs while no worker runs. `complete` also waits until each has been run and its result stored.
 * `wait` does the same with a task that waits for a second.
 */
export type JobOperation = 'enqueue' | 'complete' | 'wait' | WorkflowOperation;

/** Each starts a run, and waits for its result. `jobs/result.ts` says how they differ. */
export const workflowOperations = ['workflow', 'workflow-undos', 'workflow-distant'] as const;
export type WorkflowOperation = (typeof workflowOperations)[number];

export interface JobLoad {
  readonly operation: JobOperation;
  /** How many operations are in flight. */
  readonly clients: number;
}

export interface QueueLoad extends JobLoad {
  /** It runs on the event loop of this process, in place of the empty task. */
  readonly task?: () => Promise<null>;
}

export interface JobSystem extends Pick<Peer, 'name' | 'acknowledgement' | 'find'> {
  /** Only Quorate has one. */
  readonly algorithm?: string;
  /** Starts a new queue that keeps its data in `directory`, and gives `work` a function that performs one operation. */
  withQueue<T>(
    directory: string,
    load: QueueLoad,
    work: (operate: () => Promise<unknown>) => Promise<T>,
  ): Promise<T>;
}
