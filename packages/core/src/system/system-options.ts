/** The options of an actor system and their checks. */
import { checkName } from '../actor/address.ts';
import type { LocalNode } from '../actor/local-node.ts';
import { restartOptionNames } from '../actor/spawn-options.ts';
import { checkRestartPolicy, type RestartPolicy } from '../actor/supervision.ts';
import type { NodeLimits } from '../actor/turn-queue.ts';
import { checkNames, checkWhole } from '../checks.ts';
import { optionInvalid } from '../errors/coded-error.ts';
import type { Log } from '../log.ts';

/** The options of {@link ActorSystem.start}. */
export interface ActorSystemOptions {
  /** The names of the nodes; at least one. Each node is a worker thread. */
  readonly nodes: readonly string[];
  /** The name of the app's own node, which runs in the app's thread. Default: `app`. */
  readonly localNode?: string;
  /**
   * The `local` of another system, to use as the app's own node instead of `localNode`. Its actors outlive this system:
   * `stop` does not stop it, and this system emits no events about it.
   */
  readonly local?: LocalNode;
  /** The seed for the actors' random numbers and for link faults. Default: random. */
  readonly seed?: number;
  /**
   * Receives the log lines of all nodes: pino, Bunyan, `console`, or any object whose methods take `(line, fields)`. Without
   * it, failures and dead letters that have no listener go to `process.emitWarning`, as do lines of the level `error`.
   */
  readonly log?: Log;
  readonly limits?: NodeLimits;
  /**
   * Restarts a node whose thread has ended by an uncaught error, `process.exit` or its heap limit, but not by `kill`. It
   * does not restart actors, which have their own policy. Without it, such a node stays down.
   */
  readonly restart?: Omit<RestartPolicy, 'beyond'>;
  /** Heap limit of each node's thread in MiB. `--max-old-space-size` overrides it, and a warning is then logged. */
  readonly heapMiB?: number;
  /**
   * How long `stop` may take, in milliseconds; at least 1,000. The last second is reserved for terminating the threads,
   * and up to one before it for `stopped` handlers. Actors handle their messages until then. Default: 10,000.
   */
  readonly stopTimeoutMs?: number;
  /**
   * Lets the process end: the system stops itself when the app's thread waits for no ask and has nothing else to do. Timers
   * and sockets of actors in other threads do not count. Default: false.
   */
  readonly stopWhenIdle?: boolean;
}

/** @throws CodedError `ERR_OPTION_INVALID` */
export function checkSystemOptions(options: ActorSystemOptions): void {
  checkNames(options, optionNames);
  const { nodes, seed, heapMiB, stopTimeoutMs, restart, limits = {} } = options;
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
  if (typeof (options.stopWhenIdle ?? false) !== 'boolean')
    throw optionInvalid('stopWhenIdle', options.stopWhenIdle, 'true or false');
  if (restart !== undefined) {
    checkRestartPolicy(restart);
    checkNames(restart, nodeRestartNames, 'restart.');
  }
  checkLimits(limits);
  for (const [option, value] of Object.entries({ seed, heapMiB, stopTimeoutMs })) {
    if (value !== undefined) checkWhole(option, value, 0);
  }
}

const optionNames = [
  'nodes',
  'localNode',
  'local',
  'seed',
  'log',
  'limits',
  'restart',
  'heapMiB',
  'stopTimeoutMs',
  'stopWhenIdle',
];

const nodeRestartNames = restartOptionNames.filter((name) => name !== 'beyond');

function checkLimits(limits: NodeLimits): void {
  checkNames(limits, ['messagesPerTurn', 'turnMs'], 'limits.');
  for (const [name, min] of [
    ['messagesPerTurn', 1],
    ['turnMs', 0],
  ] as const) {
    const value = limits[name];
    if (value !== undefined && !(typeof value === 'number' && value >= min))
      throw optionInvalid(`limits.${name}`, value, `a number >= ${min}`);
  }
}
