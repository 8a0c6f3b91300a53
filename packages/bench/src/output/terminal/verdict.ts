/** Whether a run was good. */

import type { Consistency } from '@quorate/consensus';
import type { RunResult } from '../../measurement/result.ts';
import { migrationFault } from '../../measurement/shard-copies.ts';
import type { Series } from '../../runner/run/series.ts';
import { workloadNamed } from '../../workloads/kinds.ts';
import { whyNotJudged } from '../../workloads/verification/verify.ts';
import { showRunName } from '../figures.ts';
import { overloadFault } from './overload-text.ts';

/** A line for each run that was not good. @param runs in the order of their steps */
export function failedRuns(runs: readonly RunResult[], series: Series): string[] {
  const plans = series.flatMap((step) => (step.kind === 'run' ? step.plan : []));
  return runs.flatMap((run, at) => {
    const plan = plans[at];
    const failure = plan && whatDoesNotHold(run, plan);
    return failure === undefined ? [] : `${showRunName(run)}: ${failure}`;
  });
}

/** What is wrong with a run, in a few words; undefined if it acknowledged something and its check found no fault. */
export function whatDoesNotHold(
  run: Pick<RunResult, 'operations' | 'verified' | 'errors' | 'workload' | 'migration'> &
    Partial<Pick<RunResult, 'faults' | 'runningCluster' | 'overload'>>,
  options: { readonly verify: boolean; readonly consistency: Consistency; readonly reads: number },
): string | undefined {
  if (run.verified === false) return `NOT ${workloadNamed(run.workload).property}`;
  if (run.operations.ok === 0) return 'no operation was acknowledged';
  const stopped = whyStoppedForGood(run);
  if (stopped !== undefined) return `replicas stopped permanently, and no quorum was left: ${stopped}`;
  const isExempt = workloadNamed(run.workload).hasHistory && whyNotJudged(options) !== undefined;
  if (run.verified === null && options.verify && !isExempt)
    return 'the check of its history came to no verdict';
  if (run.runningCluster?.keysRemoved === false) return 'its keys could not be removed';
  if (run.overload !== undefined) return overloadFault(run.overload);
  return migrationFault(run.migration, { wasStruck: Boolean(run.faults?.length) });
}

/** The code of the error that left the cluster without a quorum for good, if there was one. */
export function whyStoppedForGood({ errors }: Pick<RunResult, 'errors'>): string | undefined {
  return stoppedForGood.find((code) => (errors[code] ?? 0) > 0);
}

/** Errors that a client sees only when a majority of the replicas has stopped for good. */
const stoppedForGood = ['ERR_DISK_FULL', 'ERR_DISK_FAILED', 'ERR_LOG_CORRUPT', 'ERR_ACTOR_FAILED'] as const;
