/** The workload `lock`: an operation acquires one of the locks, holds it for a turn of the event loop, and releases it. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Clock, seededRandom, systemClock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Locks } from '@quorate/services';
import { keyChoice } from '../measurement/load/key-choice.ts';
import { countError, outcomeOfError } from '../measurement/load/workload.ts';
import { ExclusionMonitor, type Grant } from './exclusion-monitor.ts';
import { type Load, unhurried, type WorkloadKind, type WorkloadSettings } from './kind.ts';
import { openStore } from './store.ts';

/** As much of `Locks` as the workload uses, so that a peer can take its place. */
export interface LockService {
  acquire(
    name: string,
    options: { readonly timeoutMs: number },
  ): Promise<Grant & { release(): Promise<void> }>;
}

/** Of the one lease under which all locks of a load are held. */
export const leaseTtlMs = 10_000;

const lockName = (lock: number): string => `lock${lock}`;

export const lockKind: WorkloadKind = {
  name: 'lock',
  property: 'exclusive',
  hasHistory: false,
  layout: {},
  describe: ({ keys }) =>
    `acquire and release of ${keys.toLocaleString('en-US')} ${keys === 1 ? 'lock' : 'locks'}`,
  async open(cluster, settings) {
    const { group } = await openStore(cluster, settings, lockName(0));
    const load = await lockLoad(
      await Locks.open(cluster, { ttlMs: leaseTtlMs, ...unhurried }),
      settings,
      cluster.clock,
    );
    return { load, group };
  },
};

/** Resolves when the service has granted a first lock. */
export async function lockLoad(
  locks: LockService,
  settings: WorkloadSettings,
  clock: Clock = systemClock,
): Promise<Load> {
  await (await locks.acquire('first', unhurried)).release();
  const random = seededRandom(settings.seed).fork('operations');
  const nextKey = keyChoice(settings.keys, settings.zipf, random);
  // Simulated time has no turns of the event loop.
  const hold = clock === systemClock ? nextTurn : () => pause(clock, 0.05);
  const monitor = settings.isRecorded ? new ExclusionMonitor() : undefined;
  const options = { timeoutMs: settings.timeoutMs };
  const errors = new Map<string, number>();
  return {
    operations: {
      next: () => lockName(nextKey()),
      async ask(name: string) {
        const lock = await locks.acquire(name, options);
        monitor?.entered(name, lock);
        await hold();
        monitor?.left(name, lock);
        await lock.release();
      },
      succeeded: () => {},
      failed(_name, error) {
        countError(errors, error);
        return outcomeOfError(error, 'write');
      },
    },
    errors,
    conclude: async () => monitor && { judge: async () => monitor.verdict() },
  };
}
