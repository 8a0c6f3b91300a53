/** The heap limits of our threads. */
import type { ResourceLimits } from 'node:worker_threads';

/**
 * Node lets a thread exceed its limit by 16 MiB while it ends the thread, and aborts the process beyond that. One
 * collection can promote a third of the young generation, whose default size is this in Node 20 and far larger in Node 24.
 */
const youngMiBMax = 48;

const smallHeapBytes = 512 * 2 ** 20;

/**
 * Under load the young generation grows to its limit in every node of a process. A smaller one can cost throughput, so
 * it is halved only if the process has little memory.
 */
export function nodeYoungMiB(processHeapBytes: number): number {
  return processHeapBytes <= smallHeapBytes ? 12 : 24;
}

/** @param heapMiB Default: that of Node. */
export function heapLimitsOf(heapMiB: number | undefined, youngMiB = youngMiBMax): ResourceLimits {
  return {
    maxYoungGenerationSizeMb: youngMiB,
    ...(heapMiB !== undefined && { maxOldGenerationSizeMb: heapMiB }),
  };
}

/** A warning if the process has a flag that V8 puts above the limit of every thread. */
export function heapLimitWarning(
  heapMiB: number,
  flags = [...process.execArgv, ...(process.env['NODE_OPTIONS'] ?? '').split(/[\s"]+/)],
): string | undefined {
  const flag = flags.find((one) => /^--max[-_](old[-_]space|heap)[-_]size/.test(one));
  if (flag === undefined) return undefined;
  return `heapMiB: ${heapMiB} has no effect, because ${flag} sets the heap limit of every thread. Remove that flag from the command line or NODE_OPTIONS`;
}
