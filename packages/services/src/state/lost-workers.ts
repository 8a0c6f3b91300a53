/**
 * What the loss of a worker means for its tasks. These rules decide the results of commands, so they never change.
 *
 * A task that has lost several workers is a *suspect*: it may be what ends them. Workers run suspects in ever smaller
 * groups (`jobs/isolation.ts`), and only a task that is lost alone can fail for it. One process can have several workers,
 * which die together. So the tasks with the most losses are *rivals*, of which one runs at a time in the whole cluster.
 */
import { type Failure, failureOf } from '../format/job-messages.ts';

/** From how many losses on a task is a suspect, is a rival, and can fail. */
export const lossesOf = { suspect: 2, rival: 6, failure: 10 } as const;

/** With `expired-shared`, the lease held several attempts, so none of them is to blame. */
export type WorkerEnd = 'revoked' | 'expired' | 'expired-shared';

/** Undefined if the task runs again. @param losses including this one */
export function failureAfter(end: WorkerEnd, losses: number): Failure | undefined {
  if (end !== 'expired' || losses < lossesOf.failure) return undefined;
  return failureOf(`its worker was lost ${losses} times`);
}
