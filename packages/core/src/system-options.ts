/** The options of an actor system and their checks. */
import { checkName } from './actor/address.ts';
import type { NodeLimits } from './actor/node-runtime.ts';
import { optionInvalid } from './coded-error.ts';
import type { Log } from './log.ts';

/** The options of {@link ActorSystem.start}. */
export interface ActorSystemOptions {
  /** Names of the nodes, each a worker thread; at least one. */
  readonly nodes: readonly string[];
  /** Name of the app's own node, in the app's thread; default `app`. */
  readonly localNode?: string;
  /** Seeds the randomness of actors and the faults of links; random by default. */
  readonly seed?: number;
  /** Receives the log of all nodes; without it nothing is logged. */
  readonly log?: Log;
  readonly limits?: NodeLimits;
  /** Heap limit of each node's thread in MiB. */
  readonly heapMiB?: number;
  /**
   * How long `stop` may take, at least 1,000. The last second is kept for ending the threads whose actors have not
   * stopped by then. Default 10,000.
   */
  readonly stopTimeoutMs?: number;
}

/** @throws CodedError `ERR_OPTION_INVALID` */
export function checkSystemOptions(options: ActorSystemOptions): void {
  const { nodes, localNode = 'app', seed, heapMiB, stopTimeoutMs } = options;
  if (!Array.isArray(nodes) || nodes.length === 0) {
    throw optionInvalid('nodes', nodes, 'a list of at least one name');
  }
  checkName('localNode', localNode);
  const seen = new Set([localNode]);
  for (const node of nodes) {
    checkName('nodes', node);
    if (seen.has(node))
      throw optionInvalid('nodes', node, 'names that differ from each other and from localNode');
    seen.add(node);
  }
  for (const [option, value] of Object.entries({ seed, heapMiB, stopTimeoutMs })) {
    if (value !== undefined && !(Number.isSafeInteger(value) && value >= 0)) {
      throw optionInvalid(option, value, 'a whole number >= 0');
    }
  }
}
