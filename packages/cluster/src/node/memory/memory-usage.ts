/** Compares the readings of a node's memory with its two limits: that of its heap, and that of its process. */
import type { MemoryReading } from '../../platform/thread-memory.ts';

export interface Usage {
  readonly usedBytes: number;
  readonly limitBytes: number;
  /** The shares of the limit at which the levels above `ok` begin. */
  readonly shares: readonly number[];
  /** A level ends this far below its beginning, so that it does not come and go with every reading. */
  readonly slackShare: number;
  /** Whether most of the memory belongs to the app that embeds the node, so that deleting data frees little. */
  readonly isCausedByApp: boolean;
  readonly name: string;
  readonly remedy: string;
}

export const levels = { ok: 0, low: 1, full: 2, urgent: 3, exhausted: 4 } as const;

/** From 80 % of its heap on, V8 may end a thread that collects often. */
const heapShares = [0.65, 0.75, 0.78, 0.83];
const processShares = [0.8, 0.87, 0.9, 0.93] as const;
const slackShare = 0.02;
/** If the nodes hold less than this share of the resident size, the app is the cause of a shortage. */
const nodesShareMin = 1 / 4;

export function heapUsage({ heapBytes }: MemoryReading, limitBytes: number): Usage {
  return {
    usedBytes: heapBytes,
    limitBytes,
    shares: heapShares,
    slackShare,
    isCausedByApp: false,
    name: 'its heap',
    remedy: 'Delete data, or restart it with a higher --max-old-space-size',
  };
}

export class ProcessMemory {
  readonly #limitBytes: number;
  readonly #emptyNodeBytes: number;
  /** The reading with the most resident memory since that became scarce. */
  #peak: MemoryReading;

  /** @param empty a reading from before the node loaded its data */
  constructor(limitBytes: number, empty: MemoryReading) {
    this.#limitBytes = limitBytes;
    this.#emptyNodeBytes = ownBytesOf(empty);
    this.#peak = empty;
  }

  /** @param nodes how many run in the process. A thread can measure only itself, so they are assumed to be alike. */
  usage(reading: MemoryReading, nodes: number): Usage {
    const { residentBytes } = reading;
    const limitBytes = this.#limitBytes;
    const name = 'the memory of its container or machine';
    const [low, full] = processShares;
    if (residentBytes < low * limitBytes || residentBytes > this.#peak.residentBytes) this.#peak = reading;
    const ownBytes = ownBytesOf(reading);
    const ownBytesAtPeak = ownBytesOf(this.#peak);
    const isCausedByApp = nodes * Math.max(ownBytes, ownBytesAtPeak) < nodesShareMin * residentBytes;
    if (!isCausedByApp) {
      // The allocator keeps freed memory for reuse, so deletions may not lower the resident size. It is taken to
      // shrink like the thread's own memory, until it exceeds its peak.
      const usedBytes = Math.min(residentBytes, (this.#peak.residentBytes * ownBytes) / ownBytesAtPeak);
      const remedy = 'Delete data, or give it more memory';
      return { usedBytes, limitBytes, shares: processShares, slackShare, isCausedByApp, name, remedy };
    }
    // The reserve shrinks to half of what the app leaves, so that the data may take the other half.
    const dataBytes = nodes * Math.max(0, ownBytes - this.#emptyNodeBytes);
    const leftShare = Math.max(0, limitBytes - residentBytes + dataBytes) / limitBytes;
    const scale = Math.min(1, leftShare / 2 / (1 - full));
    return {
      usedBytes: residentBytes,
      limitBytes,
      shares: processShares.map((share) => (share === low ? low : 1 - scale * (1 - share))),
      slackShare: scale * slackShare,
      isCausedByApp,
      name,
      remedy:
        "Most of that is not Quorate's data: make the app in that process use less, or give it more memory",
    };
  }
}

export function levelOf({ usedBytes, limitBytes, shares }: Usage, addedBytes = 0): number {
  let level = 0;
  for (let at = 0; at < shares.length; at++)
    if (usedBytes + addedBytes >= (shares[at] as number) * limitBytes) level += 1;
  return level;
}

/** The highest level that lasts at this usage, once it has been reached. */
export function lastingLevelOf(usage: Usage): number {
  return levelOf(usage, usage.slackShare * usage.limitBytes);
}

export function describeUsage({ usedBytes, limitBytes, name, remedy }: Usage): string {
  const [used, limit] = [usedBytes, limitBytes].map((bytes) => Math.round(bytes / 2 ** 20));
  return `uses ${used} of ${limit} MiB of ${name}. ${remedy}`;
}

function ownBytesOf({ heapBytes, bufferBytes }: MemoryReading): number {
  return heapBytes + bufferBytes;
}
