/** The memory of a simulated process. The heap of a node follows from the states of its replicas. */
import type { Platform } from '@quorate/cluster/platform/platform';
import type { NodeWorker } from './node-worker.ts';

export interface MemoryOptions {
  /** The share of a heap that these states take, which lets a few bytes stand for many. Default: none. */
  readonly weigh?: (states: NodeWorker['states']) => number;
  /** Called when the thread of a node ends at its heap limit. */
  readonly onOutOfMemory?: (node: string) => void;
}

const heapLimitBytes = 2 ** 30;
const processLimitBytes = 2 ** 34;
const emptyHeapBytes = 2 ** 22;

export class SimulatedMemory {
  /** The share of each node's heap that is taken by something other than its states. */
  leakedShare = 0;
  /** The share of the container that the app uses for itself. */
  appShare = 0;
  readonly #nodes: ReadonlyMap<string, NodeWorker>;
  readonly #options: MemoryOptions;

  constructor(nodes: ReadonlyMap<string, NodeWorker>, options: MemoryOptions) {
    this.#nodes = nodes;
    this.#options = options;
  }

  /** The limit is enforced at each reading, which a node takes at least once a second. */
  gaugeOf(node: NodeWorker): ReturnType<Platform['memoryGauge']> {
    return {
      heapLimitBytes,
      processLimitBytes,
      read: () => {
        const heapBytes = this.#heapBytesOf(node);
        if (heapBytes >= heapLimitBytes) node.clock.defer(() => this.#exhaust(node));
        return { heapBytes, bufferBytes: 0, residentBytes: this.#residentBytes() };
      },
      collect: () => node.clock.takeTime(10),
    };
  }

  #heapBytesOf({ states }: NodeWorker): number {
    const share = this.leakedShare + (this.#options.weigh?.(states) ?? 0);
    return emptyHeapBytes + Math.round(share * heapLimitBytes);
  }

  #residentBytes(): number {
    const appBytes = Math.round(this.appShare * processLimitBytes);
    return [...this.#nodes.values()].reduce((sum, node) => sum + this.#heapBytesOf(node), appBytes);
  }

  #exhaust(node: NodeWorker): void {
    node.terminate(Object.assign(new Error('JS heap out of memory'), { code: 'ERR_WORKER_OUT_OF_MEMORY' }));
    this.#options.onOutOfMemory?.(node.name);
  }
}
