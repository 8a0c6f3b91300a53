/** The options of a cluster and their checks. */

import { checkAlgorithm, checkProtocols } from '@quorate/consensus/algorithm';
import { timeoutMsOf } from '@quorate/consensus/client/waiting-call';
import { checkAcceptQuorum, checkNodes } from '@quorate/consensus/format/names';
import {
  defaultTuning,
  etcdTuning,
  groupsMax,
  networkTuning,
  type ReplicaTuning,
} from '@quorate/consensus/format/tuning';
import { type NodeId, optionInvalid } from '@quorate/core';
import { checkName, checkWhole, guestPrefix, isRecord, optionUnknown } from '@quorate/core/internal';
import { isPostgresUrl } from '@quorate/storage/stores/postgres-options';
import { hidden } from '@quorate/storage/stores/store-fields';
import type { StoreOptions } from '@quorate/storage/stores/store-options';
import { checkCallerVersion } from '../groups/caller-version.ts';
import { checkStoreStorage, type EtcdStorage, type PostgresStorage } from './instance-options.ts';
import { literalPath } from './literal-path.ts';
import { type ClusterLogger, checkLogger } from './log-option.ts';
import {
  type CheckedNetwork,
  checkNetwork,
  type NetworkOptions,
  networkOptionNames,
} from './network-options.ts';
import { checkRestart, type RestartOptions } from './restart-options.ts';

/** Where the nodes keep their data. */
export interface ClusterStorage {
  /** Holds a folder for each node; created if it does not exist. Without `shared`, only one process can use it. */
  readonly directory: string;
  /**
   * Lets several processes on this machine use the directory, such as the workers of `node:cluster` or pm2. The first one
   * runs the nodes, and the others connect to them over Unix sockets. When it ends, another takes over. Default false.
   */
  readonly shared?: boolean;
  /**
   * A folder where each node records its disk writes and syncs with their times, to audit that nothing is acknowledged
   * before it is durable. It reduces throughput.
   */
  readonly traceDirectory?: string;
  /**
   * Takes the directory over from a process that does not answer and that this machine cannot check, because it ran on
   * another machine or in another container. Set it only where something else prevents two processes from using the
   * directory, such as a StatefulSet. A process that answers keeps the directory. Default false.
   */
  readonly takeOverLock?: boolean;
}

/**
 * The options of {@link Cluster.start}. An unknown option or a value that is not allowed throws `ERR_OPTION_INVALID`.
 */
export interface ClusterOptions extends NetworkOptions {
  /** `raft`, `multi-paxos`, a key of `protocols`, or without addresses the URL of a module with a protocol. Default `raft`. */
  readonly algorithm?: string | URL;
  /** The modules of custom protocols, by key. The log holds only the key, so every member needs the same keys. */
  readonly protocols?: Readonly<Record<string, URL>>;
  /**
   * With `multi-paxos`, or a custom protocol with flexible quorums: how many acceptors must accept a value. With fewer
   * than a majority, writes wait for fewer disks and elections need more members. Default: a majority.
   */
  readonly acceptQuorum?: number;
  /**
   * How many nodes (1 to 31, named `a`, `b`, ...), or their names. Default 3. For members on several machines, the
   * `host:port` of each by its name; that also needs `here`, `secret` and a directory.
   */
  readonly nodes?: number | readonly string[] | Readonly<Record<string, string>>;
  /**
   * The number of numbered groups, 1 to 4096. Each is a separate instance of the state machine, on the same nodes, log
   * files and links. It cannot be changed once the directory exists. Default 1.
   */
  readonly groups?: number;
  /**
   * The module whose default export is the state machine; every node loads it. An app that uses only named groups needs
   * none. It can be added at a later start, but not removed again.
   */
  readonly stateMachine?: URL;
  /** The modules of named groups, by key: see `Cluster.openGroup`. Groups with these keys run from the start. */
  readonly stateMachines?: Readonly<Record<string, URL>>;
  /**
   * The version of `stateMachine` under which this process proposes and queries. During a rolling upgrade, set it to the
   * previous version until every process has the new module. Default: the version of the module.
   */
  readonly version?: number;
  /**
   * Where the data is kept. With `'memory'`, nothing survives the process, and a node whose thread ends loses its data
   * and must be replaced. With `{ etcd }` or `{ postgres }`, the process is one of any number of instances that share the
   * data in that store.
   */
  readonly storage: 'memory' | ClusterStorage | EtcdStorage | PostgresStorage;
  /**
   * A follower that hears no leader for a random time in [min, max) starts an election; 10 <= min < max <= 600,000.
   * Default [150, 300], and [500, 1000] in a networked cluster.
   */
  readonly electionTimeoutMs?: readonly [min: number, max: number];
  /**
   * The interval of a leader's heartbeats; 1 to half of the shortest election timeout. Default 50, and 100 in a networked
   * cluster.
   */
  readonly heartbeatMs?: number;
  /**
   * Whether the other nodes and the clients are notified immediately when a node's thread ends, so that an election
   * need not wait for a timeout. With `false`, a dead leader is detected only by its silence. Default true.
   */
  readonly peerDownHints?: boolean;
  /**
   * Whether a member that has become much slower than the others transfers the groups that it leads. Default true in a
   * networked cluster, and otherwise false.
   */
  readonly handOverWhenSlow?: boolean;
  /**
   * Whether followers that the quorum does not need may get a stream of small writes one heartbeat late, which saves
   * CPU time. It has no effect with addresses, on etcd or on PostgreSQL. Default true.
   */
  readonly spareFollowers?: boolean;
  /**
   * The largest volume of commands between two snapshots, in bytes; 4 KiB to 1 GiB. A small state is saved earlier, to
   * save memory and shorten a start. Default 64 MiB, and 4 MiB on etcd and PostgreSQL.
   */
  readonly snapshotEveryBytes?: number;
  /** Size of one file of the log; 4 KiB to 1 GiB. Default 64 MiB. */
  readonly segmentBytes?: number;
  /**
   * How long `Cluster.start` waits for a majority of the nodes to recover their data; whole milliseconds, 1,000 to
   * 86,400,000. A long log needs more. It is also how long the first opening of a group, of actors or of a service
   * waits for its data, unless that call has a `timeoutMs`. Default 60,000.
   */
  readonly startTimeoutMs?: number;
  /** How long `stop` may take; whole milliseconds, 1,000 to 600,000. Default 10,000. */
  readonly stopTimeoutMs?: number;
  /** Whether and when a node whose thread has died is restarted, or replaced with in-memory storage. Default true. */
  readonly restart?: boolean | RestartOptions;
  /**
   * Recovers from `ERR_STATE_DIVERGED` at a start: accepts the state that the log produces now, although its results
   * have changed. One replica of each group keeps its state, and the others copy it. It turns off the check that
   * detects a changed `apply`, so set it for one start only. Default false.
   */
  readonly acceptReplayedState?: boolean;
  /** A logger, such as pino, that receives one line per event. Default: only warnings without a listener are printed. */
  readonly log?: ClusterLogger;
  /**
   * Cancels the start, which then fails with `ERR_ABORTED` and releases the directory. An empty member stops waiting for
   * the others at once; nodes that are recovering their data finish that first. It has no effect after the start.
   */
  readonly signal?: AbortSignal;
}

/** It also holds for a client, which has no such option. */
export const startTimeoutMsDefault = 60_000;

const storedSettings = ['algorithm', 'acceptQuorum', 'nodes', 'groups'] as const;
export type StoredSetting = (typeof storedSettings)[number];

/**
 * The options after the checks: a copy with absolute paths, because the app may change its objects and its working
 * directory before the next node starts.
 */
export interface CheckedOptions {
  /** The stored settings that the app has not passed. Their defaults count only for a new cluster. */
  readonly omitted?: readonly StoredSetting[];
  readonly algorithm: string;
  /** The URLs by key. */
  readonly protocols?: ReadonlyMap<string, string>;
  readonly acceptQuorum: number | undefined;
  readonly members: readonly NodeId[];
  /** Undefined without addresses. */
  readonly network?: CheckedNetwork | undefined;
  readonly groups: number;
  readonly stateMachine: URL | undefined;
  readonly version: number | undefined;
  /** The URLs by key. */
  readonly stateMachines: ReadonlyMap<string, string>;
  readonly storage: 'memory' | ClusterStorage;
  /** If set, `storage` is `'memory'`, because an instance keeps nothing on a disk. */
  readonly store?: StoreOptions | undefined;
  readonly tuning: ReplicaTuning;
  readonly startTimeoutMs: number;
  readonly stopTimeoutMs: number;
  readonly restart: Required<RestartOptions> | undefined;
  readonly acceptReplayedState: boolean;
  readonly log: ClusterLogger | undefined;
  readonly signal?: AbortSignal | undefined;
}

export const clusterOptionNames: readonly string[] = [
  'algorithm',
  'nodes',
  ...networkOptionNames,
  'acceptQuorum',
  'groups',
  'stateMachine',
  'stateMachines',
  'protocols',
  'version',
  'storage',
  'electionTimeoutMs',
  'heartbeatMs',
  'peerDownHints',
  'handOverWhenSlow',
  'spareFollowers',
  'snapshotEveryBytes',
  'segmentBytes',
  'startTimeoutMs',
  'stopTimeoutMs',
  'restart',
  'acceptReplayedState',
  'log',
  'signal',
];

/** @throws CodedError ERR_OPTION_INVALID, naming the option, its value and what is allowed */
export function checkOptions(options: ClusterOptions): CheckedOptions {
  if (typeof options !== 'object' || options === null) {
    throw optionInvalid('options', options, `an object with ${clusterOptionNames.join(', ')}`);
  }
  for (const name of Object.keys(options)) {
    if (!clusterOptionNames.includes(name)) throw optionUnknown(name, clusterOptionNames.join(', '));
  }
  const store = checkStoreStorage(options);
  const network = checkNetwork(options);
  const members = network?.addresses.map(([node]) => node) ?? checkNodes('nodes', options.nodes ?? 3);
  const groups = checkWhole('groups', options.groups ?? 1, 1, groupsMax);
  checkCallerVersion(options.version);
  const { signal } = options;
  if (signal !== undefined) timeoutMsOf({ signal });
  const storage = store === undefined ? checkStorage(options.storage) : 'memory';
  if (storage !== 'memory' && storage.shared === true) requireNoGuestNames('nodes', members);
  if (network !== undefined && storage === 'memory')
    throw optionInvalid(
      'storage',
      storage,
      'in a networked cluster, a directory: a member has to remember its votes',
    );
  const tuning = checkTuning(options, (store && etcdTuning) ?? (network && networkTuning) ?? defaultTuning);
  const protocols = checkProtocols(options.protocols);
  const algorithm = checkAlgorithm(options.algorithm ?? 'raft', {
    protocols,
    isNetworked: tuning.isNetworked === true,
  });
  // Further numbered groups would have nothing to run.
  const hasMachine = options.stateMachine !== undefined || groups > 1;
  return {
    omitted: storedSettings.filter((name) => options[name] === undefined),
    algorithm,
    protocols,
    acceptQuorum: checkAcceptQuorum(options.acceptQuorum, { algorithm, members }),
    members,
    network,
    groups,
    stateMachine: hasMachine ? checkModule('stateMachine', options.stateMachine) : undefined,
    stateMachines: checkModules(options.stateMachines ?? {}),
    version: options.version,
    storage,
    store,
    tuning,
    startTimeoutMs: checkWhole(
      'startTimeoutMs',
      options.startTimeoutMs ?? startTimeoutMsDefault,
      1_000,
      86_400_000,
    ),
    stopTimeoutMs: checkWhole('stopTimeoutMs', options.stopTimeoutMs ?? 10_000, 1_000, 600_000),
    restart: checkRestart(options.restart),
    acceptReplayedState: checkFlag('acceptReplayedState', options.acceptReplayedState, false),
    log: checkLogger(options.log),
    ...(signal && { signal }),
  };
}

/** A guest could otherwise pose as such a member. @throws CodedError ERR_OPTION_INVALID */
export function requireNoGuestNames(option: string, members: readonly unknown[]): void {
  const name = members.find((one) => String(one).startsWith(guestPrefix));
  if (name !== undefined)
    throw optionInvalid(option, name, `in a shared directory, names that do not begin with ${guestPrefix}`);
}

export function checkModules(modules: unknown): ReadonlyMap<string, string> {
  if (!isRecord(modules)) throw optionInvalid('stateMachines', modules, 'an object with a URL for each key');
  return new Map(
    Object.entries(modules as object).map(([key, module]) => [
      checkName('stateMachines', key),
      checkModule(`stateMachines.${key}`, module).href,
    ]),
  );
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkModule(option: string, module: unknown): URL {
  if (module instanceof URL) return new URL(module);
  throw optionInvalid(option, module, "a URL, such as new URL('./machine.js', import.meta.url)");
}

function checkStorage(storage: unknown): 'memory' | ClusterStorage {
  if (storage === 'memory') return storage;
  const { directory, traceDirectory, takeOverLock, shared, ...others } = (storage ??
    {}) as Partial<ClusterStorage>;
  if (isPostgresUrl(storage) || isPostgresUrl(directory))
    throw optionInvalid('storage', hidden, '{ postgres: URL } for the URL of a database');
  const [stranger] = Object.keys(others);
  if (stranger !== undefined && typeof storage === 'object')
    throw optionUnknown(
      `storage.${stranger}`,
      'directory, shared, traceDirectory, takeOverLock; or postgres; or etcd',
    );
  if (traceDirectory !== undefined && !isPath(traceDirectory)) {
    throw optionInvalid('storage.traceDirectory', traceDirectory, 'a path');
  }
  if (!isPath(directory))
    throw optionInvalid(
      'storage',
      storage,
      "'memory' or { directory: 'a path' }; or { postgres }; or { etcd }",
    );
  return {
    directory: literalPath('storage.directory', directory),
    ...(traceDirectory === undefined
      ? {}
      : { traceDirectory: literalPath('storage.traceDirectory', traceDirectory) }),
    takeOverLock: checkFlag('storage.takeOverLock', takeOverLock, false),
    ...(checkFlag('storage.shared', shared, false) ? { shared: true } : {}),
  };
}

function isPath(value: unknown): value is string {
  return typeof value === 'string' && value.length > 0;
}

function checkTuning(options: ClusterOptions, defaults: ReplicaTuning): ReplicaTuning {
  const electionTimeoutMs = options.electionTimeoutMs ?? defaults.electionTimeoutMs;
  const heartbeatMs = options.heartbeatMs ?? defaults.heartbeatMs;
  const isRange =
    Array.isArray(electionTimeoutMs) && electionTimeoutMs.length === 2 && electionTimeoutMs.every(isNumber);
  const [min, max] = isRange ? electionTimeoutMs : [Number.NaN, Number.NaN];
  if (!(min >= 10 && max > min && max <= 600_000)) {
    throw optionInvalid(
      'electionTimeoutMs',
      String(electionTimeoutMs),
      '[min, max] with 10 <= min < max <= 600000',
    );
  }
  if (!(isNumber(heartbeatMs) && heartbeatMs >= 1 && heartbeatMs <= min / 2)) {
    throw optionInvalid(
      'heartbeatMs',
      heartbeatMs,
      `1 to half of the shortest election timeout (${min / 2})`,
    );
  }
  return {
    ...defaults,
    electionTimeoutMs: [min, max],
    heartbeatMs,
    peerDownHints: checkFlag('peerDownHints', options.peerDownHints, defaults.peerDownHints),
    handsOverWhenSlow: checkFlag(
      'handOverWhenSlow',
      options.handOverWhenSlow,
      defaults.handsOverWhenSlow === true,
    ),
    ...(!checkFlag('spareFollowers', options.spareFollowers, true) && { sparesFollowers: false }),
    snapshotEveryBytes: checkBytes(
      'snapshotEveryBytes',
      options.snapshotEveryBytes,
      defaults.snapshotEveryBytes,
    ),
    segmentBytes: checkBytes('segmentBytes', options.segmentBytes, defaults.segmentBytes),
  };
}

/** A numeric string would pass comparisons and fail in sums. */
function isNumber(value: unknown): value is number {
  return typeof value === 'number';
}

export function checkFlag(option: string, value: boolean | undefined, byDefault: boolean): boolean {
  const flag = value ?? byDefault;
  if (typeof flag === 'boolean') return flag;
  throw optionInvalid(option, flag, 'true or false');
}

/** The largest log file that the storage allows. */
const bytesMax = 2 ** 30;

function checkBytes(option: string, value: number | undefined, byDefault: number): number {
  return checkWhole(option, value ?? byDefault, 4_096, bytesMax);
}
