/** A simulated cluster with two workflows' groups and an actor to call. */

import { serviceStateMachines } from '@quorate/services';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import runActor from '../../src/workflows/actor.ts';
import { Shop, stock } from './contract.ts';

export const stateMachines = { ...serviceStateMachines, stock, order: runActor, parcel: runActor };

export async function simulateShop(
  play: (shop: Shop<WorkloadCluster>) => Promise<void>,
  {
    eager = false,
    ...options
  }: { seed?: number; faults?: boolean; nodes?: number; virtualMsMax?: number; eager?: boolean } = {},
): Promise<void> {
  await simulateCluster({ algorithm: 'raft', seed: 1, faults: false, ...options, stateMachines }, (cluster) =>
    play(new Shop([cluster], 'order', runActor, eager)),
  );
}

/** The cheapest cluster, for the cases in which no node fails. */
export const onOneNode: typeof simulateShop = (play, options) => simulateShop(play, { nodes: 1, ...options });
