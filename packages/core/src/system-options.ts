/** The options of an actor system and their checks. */
import { checkName } from './actor/address.ts';
import type { NodeLimits, NodeRuntime } from './actor/node-runtime.ts';
import { optionInvalid } from './coded-error.ts';
import type { Log } from './log.ts';

/** The options of {@link ActorSystem.start}. */
export interface ActorSystemOptions {
  /** The names of the nodes; at least one. Each node is a worker thread. */
  readonly nodes: readonly string[];
  /** The name of the app's own node, which runs in the app's thread. Default: `app`. */
  readonly localNode?: string;
  /**
   * An existing runtime to use as the app's own node, instead of `localNode`. Its actors outlive the system: `stop` does
   * not stop it, and the system emits no events about it. Its `isStandalone` applies to all nodes.
   */
  readonly local?: NodeRuntime;
  /** The seed for the actors' random numbers and for link faults. Default: random. */
  readonly seed?: number;
  /**
   * Receives the log lines of all nodes: pino, Bunyan, `console`, or any object whose methods take `(line, fields)`. Without
   * it, failures and dead letters that have no listener go to `process.emitWarning`, as do lines of the level `error`.
   */
  readonly log?: Log;
  readonly limits?: NodeLimits;
  /** Heap limit of each node's thread in MiB. `--max-old-space-size` overrides it, and a warning is then logged. */
  readonly heapMiB?: number;
  /**
   * How long `stop` may take, in milliseconds; at least 1,000. The last second is reserved for terminating the threads
   * whose actors have not stopped by then. Default: 10,000.
   */
  readonly stopTimeoutMs?: number;
}

/** @throws CodedError `ERR_OPTION_INVALID` */
export function checkSystemOptions(options: ActorSystemOptions): void {
  const { nodes, seed, heapMiB, stopTimeoutMs } = options;
  const localNode = options.local?.node ?? options.localNode ?? 'app';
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
