/** A job queue that `peers --workload jobs` measures. */
import type { Peer } from '../peer.ts';

/** `enqueue` stores jobs while no worker runs. `complete` also waits until each has been run and its result stored. */
export const jobOperations = ['enqueue', 'complete'] as const;
export type JobOperation = (typeof jobOperations)[number];

export interface JobLoad {
  readonly operation: JobOperation;
  /** How many operations are in flight. */
  readonly clients: number;
}

export interface JobSystem extends Pick<Peer, 'name' | 'acknowledgement' | 'find'> {
  /** Starts a new queue that keeps its data in `directory`, and gives `work` a function that performs one operation. */
  withQueue<T>(
    directory: string,
    load: JobLoad,
    work: (operate: () => Promise<unknown>) => Promise<T>,
  ): Promise<T>;
}
