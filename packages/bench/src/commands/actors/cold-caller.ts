/** A thread that starts a pool and measures its first tasks. V8 has optimized nothing yet, neither here nor in the pool. */
import { parentPort, workerData } from 'node:worker_threads';
import { systemClock } from '@quorate/core';
import { measureRound } from './measure-actors.ts';
import { type Size, sizeOperation, sizeStep } from './sizes.ts';
import { withPool } from './task-pools.ts';

export interface ColdOrder {
  readonly system: keyof typeof withPool;
  readonly size: Size;
  readonly threads: number;
  readonly durationMs: number;
}

const { system, size, threads, durationMs } = workerData as ColdOrder;
const round = await withPool[system](threads, async (pool) => {
  // The start of the threads is not measured, and piscina does not wait for it.
  await Promise.all(Array.from({ length: threads }, () => pool.run({ sequence: 0, busyMs: 0 })));
  return measureRound(sizeOperation(size, threads), sizeStep(size, pool), durationMs, systemClock);
});
parentPort?.postMessage(round);
