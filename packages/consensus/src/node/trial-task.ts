/** The side task that runs the trial of a custom protocol. It yields the result of `obstacleToSwap`. */

import type { SideLink } from '../platform/side-task.ts';
import { asProtocol } from '../replication/algorithm.ts';
import { obstacleToSwap, type TrialPlan } from '../replication/replica/custom/protocol-trial.ts';

export default function* runTrial(input: unknown, { appExport }: SideLink): Iterable<string | undefined> {
  const plan = input as TrialPlan;
  yield obstacleToSwap(asProtocol(appExport, plan.module ?? plan.algorithm), plan);
}
