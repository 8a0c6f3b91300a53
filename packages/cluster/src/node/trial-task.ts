/** The side task that runs the trial of a custom protocol. It yields the result of `obstacleToSwap`. */

import { asProtocol } from '@quorate/consensus/algorithm';
import { obstacleToSwap, type TrialPlan } from '@quorate/consensus/replica/custom/protocol-trial';
import type { SideLink } from '../platform/side-task.ts';

export default function* runTrial(input: unknown, { appExport }: SideLink): Iterable<string | undefined> {
  const plan = input as TrialPlan;
  yield obstacleToSwap(asProtocol(appExport, plan.module ?? plan.algorithm), plan);
}
