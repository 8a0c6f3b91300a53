/** The services on a simulated cluster without faults, for tests of what each call does. */
import { simulateCluster } from '@quorate/simulation';
import { Kv, Locks, Names, serviceStateMachines } from '../src/index.ts';

export interface Opened {
  readonly cluster: Parameters<Parameters<typeof simulateCluster>[1]>[0];
  readonly kv: Kv;
  readonly locks: Locks;
  readonly names: Names;
}

export function onCalmCluster(run: (opened: Opened) => Promise<void>): () => Promise<void> {
  const tuning = { snapshotEveryBytes: 2 ** 28, segmentBytes: 2 ** 24 };
  return async () => {
    await simulateCluster(
      { seed: 1, faults: false, stateMachines: serviceStateMachines, tuning },
      async (cluster) => {
        await using kv = await Kv.open(cluster);
        await using locks = await Locks.open(cluster);
        await using names = await Names.open(cluster);
        await run({ cluster, kv, locks, names });
      },
    );
  };
}

/** The code with which the call fails; undefined if it does not. */
export function codeOf(call: Promise<unknown>): Promise<unknown> {
  return call.then(
    () => undefined,
    (error) => error.code ?? error,
  );
}

export { take } from './contract/steps.ts';
