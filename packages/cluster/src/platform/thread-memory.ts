/** Measures the memory of the thread that it runs in, and of its process. */
import { totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { measureMemory } from 'node:vm';
import { resourceLimits } from 'node:worker_threads';
import { freeIfLarge } from '@quorate/core/internal';

export interface MemoryReading {
  /** Of the old generation. */
  readonly heapBytes: number;
  /** What the thread holds outside its heap. */
  readonly bufferBytes: number;
  /** Of the whole process. */
  readonly residentBytes: number;
}

export interface MemoryGauge {
  readonly heapLimitBytes: number;
  /** Of the container, or else the machine. */
  readonly processLimitBytes: number;
  read(): MemoryReading;
  /** Resolves after a full garbage collection. */
  collect(): Promise<unknown>;
  /** The simulation has none, because its checks keep the entries. */
  readonly free?: ((bytes: Uint8Array) => void) | undefined;
}

export function threadMemory(): MemoryGauge {
  const heapLimitBytes = oldGenerationLimit();
  // Without a limit, Node reports undefined, 0 or 2 ** 64, depending on its version.
  const processLimitBytes = Math.min(process.constrainedMemory() || Number.POSITIVE_INFINITY, totalmem());
  let residentBytes = 0;
  const readResident = (): number => {
    try {
      residentBytes = process.memoryUsage.rss();
    } catch {
      // On Linux the reading opens a file. Without a free descriptor, the last value is kept.
    }
    return residentBytes;
  };
  return {
    heapLimitBytes,
    processLimitBytes,
    read: () => ({
      heapBytes: getHeapSpaceStatistics()
        .filter((space) => !space.space_name.startsWith('new_'))
        .reduce((sum, space) => sum + space.space_used_size, 0),
      bufferBytes: getHeapStatistics().external_memory,
      residentBytes: readResident(),
    }),
    collect,
    free: freeIfLarge,
  };
}

/** V8 reports only the sum of both generations, and a flag overrides the size that the thread was given. */
export function oldGenerationLimit(): number {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  const semiSpaceMiB = Number(/.*--max[-_]semi[-_]space[-_]size=(\d+)/.exec(flags)?.[1]);
  const youngMiB = 3 * semiSpaceMiB || (resourceLimits.maxYoungGenerationSizeMb ?? 0);
  return getHeapStatistics().heap_size_limit - youngMiB * 2 ** 20;
}

/** This is the only way to start an incremental collection, and it needs no flag that would affect the whole process. */
function collect(): Promise<unknown> {
  const { emitWarning } = process;
  // Node calls the function experimental, which is nothing that the app could act on.
  process.emitWarning = () => undefined;
  try {
    return measureMemory({ execution: 'eager' });
  } finally {
    process.emitWarning = emitWarning;
  }
}
