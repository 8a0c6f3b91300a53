/** The heap that a node needs for SQL. */
import { CodedError } from '@quorate/core';
import { oldGenerationLimit } from '../platform/thread-memory.ts';

const heapMiBMin = 128;

/**
 * The result limit has to be the same on all replicas, whatever their heaps. A node that could not hold such a result
 * would die in the command, and again at each replay.
 * @throws CodedError ERR_MODULE_INVALID
 */
export function requireHeap(): void {
  const heapMiB = Math.round(oldGenerationLimit() / 2 ** 20);
  if (heapMiB >= heapMiBMin) return;
  const line = `SQL needs a heap of at least ${heapMiBMin} MiB, and this node has ${heapMiB} MiB: restart it with a higher --max-old-space-size`;
  throw new CodedError('ERR_MODULE_INVALID', line, { heapMiB });
}
