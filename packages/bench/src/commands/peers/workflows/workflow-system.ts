/** A system that `peers --workload workflows` measures. */
import type { JobOperation } from '../jobs/job-system.ts';
import type { Acknowledgement, Peer } from '../peer.ts';

/** Each step adds one to the input. */
export const stepCount = 3;

/** Starts a run, and resolves with its result. */
export type RunWorkflow = (id: string, input: number) => Promise<unknown>;

export interface WorkflowSystem extends Pick<Peer, 'name' | 'acknowledgement' | 'find'> {
  readonly operations: readonly JobOperation[];
  /** Starts the server, if the system has one, with its data in `directory`. `work` gets the argument for `openApp`. */
  withServer<T>(directory: string, work: (place: string) => Promise<T>): Promise<T>;
  /** Runs in a process of its own, whose end closes the app. */
  openApp(place: string, operation: JobOperation): Promise<RunWorkflow>;
}

export function syncedOnce(where: string): Acknowledgement {
  return { isSynced: true, syncedCopies: 1, copies: 1, meaning: `after a sync on ${where}` };
}
