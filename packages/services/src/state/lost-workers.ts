/**
 * What the loss of a worker means for its tasks. These rules decide the results of commands, so they never change.
 *
 * A task that has lost several workers is a *suspect*: it may be what ends them. One that could fail at its next loss is
 * a *prime suspect*. Other tasks pass those that have to wait. `queue/prime-suspect-watch.ts` decides when a prime
 * suspect starts and which one is to blame, and `docs/internals/services.md` has the argument.
 */

import { type Failure, failureOf } from '../format/job-messages.ts';
import { since } from '../format/rule-versions.ts';

/** From how many losses on a task is a suspect, is a prime suspect, and can fail. `workApart` has a bound of its own. */
export const lossesOf = { suspect: 2, primeSuspectApart: 6, primeSuspect: 9, failure: 10 } as const;

/** Waiting tasks are indexed by these, so that passing any number of suspects takes one step. */
export const tiers = { ordinary: 0, suspect: 1, primeSuspect: 2 } as const;

export type Tier = (typeof tiers)[keyof typeof tiers];

export function tierOf(losses: number): Tier {
  if (losses < lossesOf.suspect) return tiers.ordinary;
  return losses < lossesOf.primeSuspect ? tiers.suspect : tiers.primeSuspect;
}

/** How a command treats suspects. Those before `workApart` set neither field, and take every task in its turn. */
export interface Admission {
  /** `workApart` stops at the first task with more losses. */
  readonly lossesMax?: number;
  /** `workBeside` takes at most so many suspects, and passes the others and all prime suspects. */
  readonly suspects?: number;
}

/** The highest tier that a command takes in turn, when it may take so many more suspects. */
export function tierMaxOf(suspects: number | undefined): Tier {
  if (suspects === undefined) return tiers.primeSuspect;
  return suspects > 0 ? tiers.suspect : tiers.ordinary;
}

/** Names a task in either table of jobs. An enqueued job has only the index 0. */
export interface TaskKey {
  readonly job: number;
  readonly index: number;
}

export interface RunningTask extends TaskKey {
  readonly worker: number;
  readonly losses: number;
}

export interface WaitingTask extends TaskKey {
  readonly module: string;
  readonly id: string | null;
  readonly losses: number;
}

/** With `expired-blameless`, no attempt of the lease is known to be the cause. */
export type WorkerEnd = 'revoked' | 'expired' | 'expired-blameless';

/** Undefined if the task runs again. @param losses including this one */
export function failureAfter(end: WorkerEnd, losses: number, version: number): Failure | undefined {
  if (end !== 'expired' || losses < lossesOf.failure) return undefined;
  const failure = failureOf(`its worker was lost ${losses} times`);
  return version >= since.lossHasCode ? { ...failure, code: 'ERR_LEASE_EXPIRED' } : failure;
}
