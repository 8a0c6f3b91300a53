/**
 * The results of `run` and `limit`, as `--json` writes them. Fields are added, never renamed.
 *
 * Beside the figures stands what influenced them: whether a history was recorded, which faults struck, the machine and
 * the commit.
 */

/** The machine that a result was measured on. */
export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memoryBytes: number;
  /** Such as `v20.19.0`. */
  readonly node: string;
  /** Such as `linux x64`. */
  readonly platform: string;
}

/** In milliseconds, exact to three digits; null where no operation was measured. */
export interface LatencySummary {
  readonly p50: number | null;
  readonly p90: number | null;
  readonly p99: number | null;
  readonly p999: number | null;
  readonly max: number | null;
}

/** How operations ended. Those that `failed` did not happen; those that are `unknown` may have. */
export interface OperationCounts {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
}

/** What became of the writes of a load. */
export interface WriteAudit {
  readonly acknowledged: number;
  /** Acknowledged, but not carried out. */
  readonly lost: number;
  /** Carried out more than once, whatever their clients were told. */
  readonly doubled: number;
  /** Reported as failed, but carried out. */
  readonly contradicted: number;
}

/** The operations that ended in one second of a run. Null where none ended well. */
export interface TimelineSecond {
  /** 0 for the first. */
  readonly second: number;
  readonly ok: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

/** The operations that ended in a shorter part of a run, to show a failover of a few hundred milliseconds. */
export interface TimelineSlice {
  /** Since the start of the run. The slice ends with the `atMs` of the next one. */
  readonly atMs: number;
  readonly ok: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

/** A fault as it was carried out. Moments are in milliseconds since the start of the run. */
export interface FaultRecord {
  readonly kind: string;
  /** The node or link that was hit. */
  readonly target: string;
  readonly atMs: number;
  /** Null if it lasted to the end of the run. */
  readonly healedAtMs: number | null;
  /** How long the fault kept operations from being acknowledged; null if none was acknowledged after it. */
  readonly firstAckAfterMs: number | null;
}

/** Where the nodes keep their data. */
export type StorageKind = 'disk' | 'memory';

/** The values of `--sweep` as they were typed, by the name of the option: `{ payload: '1KiB' }`. */
export type Swept = Readonly<Record<string, string>>;

/** Which of the measurements of a sweep, and which of its repeats. */
export interface Variant {
  /** Absent without `--sweep`. A row of the limit has only the options that shape it. */
  readonly swept?: Swept | undefined;
  /** 1 for the first; absent without `--repeat`. */
  readonly repeat?: number | undefined;
}

/** What is measured of every load, with a protocol or without. */
interface Measurement extends Variant {
  readonly nodes: number;
  readonly storage: StorageKind;
  readonly payloadBytes: number;
  /** How many operations are outstanding; in an open loop, the most that may be. */
  readonly clients: number;
  /** The load before the measured time. Absent in results of earlier versions, where it was 0.7 or 1.5. */
  readonly warmUpSeconds?: number;
  readonly durationSeconds: number;
  readonly operations: OperationCounts;
  readonly throughputPerSecond: number;
  /** Of all threads of the process, user and system; null where no operation went well. */
  readonly cpuMicrosecondsPerOperation: number | null;
  readonly latencyMs: LatencySummary;
}

/** How the store of a workload is spread and filled. What does not apply to the workload is absent. */
export interface Layout {
  readonly shards?: number | undefined;
  /** Copies of each shard; absent: the default of `Kv.open`. */
  readonly replicas?: number | undefined;
  /** How many shards each transaction of `bank` touches. */
  readonly span?: number | undefined;
  /** How many keys `migration` writes before its load. */
  readonly preload?: number | undefined;
}

/** How often conflicts made the transactions of a load run again, its warm-up included. */
export interface ConflictCounts {
  readonly transactions: number;
  readonly reruns: number;
}

/** The keys in all shards of which a node is a member, at one moment. A node without a shard is absent. */
export interface KeysSample {
  readonly atMs: number;
  readonly keysByNode: Readonly<Record<string, number>>;
}

/** A node joined, and shards moved to it. Moments are in milliseconds since the start of the run. */
export interface MigrationRecord {
  readonly newNode: string;
  /** When the join was ordered. */
  readonly atMs: number;
  /** From then until `rebalance` returned. */
  readonly tookMs: number;
  /** How many copies of shards there are, and how many moved where. */
  readonly copies: { readonly total: number; readonly toNewNode: number; readonly toOtherNodes: number };
  /** Of the operations that ended before the join. */
  readonly calmLatencyMs: LatencySummary;
  /** Of those that were outstanding at some time of the join or the move. */
  readonly movingLatencyMs: LatencySummary;
  readonly samples: readonly KeysSample[];
  /** Why it was not completed. */
  readonly failure?: string;
}

/** The result of one algorithm under one load. */
export interface RunResult extends Measurement, Layout {
  readonly algorithm: string;
  /** A result without it is of `register`. */
  readonly workload?: string;
  readonly timeline: readonly TimelineSecond[];
  readonly faults: readonly FaultRecord[];
  /** Whether the history was recorded. That takes time, which is part of every figure. */
  readonly recorded: boolean;
  /** The part of `cpuMicrosecondsPerOperation` that recording took; absent without a history. */
  readonly recordingMicrosecondsPerOperation?: number;
  /** Whether the workload's property held, such as linearizable; null if not checked, or the checker gave up. */
  readonly verified: boolean | null;
  /** Absent unless the workload accounts for its writes. */
  readonly audit?: WriteAudit;
  /** Throughput as a share of that of `register` with the same algorithm and clients; absent if that was not run. */
  readonly registerRatio?: number;
  /** Throughput as a share of that of the first run that differs only in its layout, and that layout. */
  readonly baseline?: Layout & { readonly ratio: number };
  readonly conflicts?: ConflictCounts | undefined;
  readonly migration?: MigrationRecord | undefined;
  /** Throughput as a share of the limit for the same clients, payload and storage, with decoded commands. */
  readonly limitRatio: number | null;
  readonly keys: number;
  /** Share of operations that read, 0 to 1. */
  readonly reads: number;
  /** Share of the others that compare and set. Absent in results of earlier versions. */
  readonly compareAndSets?: number;
  readonly consistency: string;
  /** Whether the members shared the reads. Absent in results of earlier versions, where they did not. */
  readonly spread?: boolean;
  /** Null in a closed loop. */
  readonly ratePerSecond: number | null;
  readonly slices: readonly TimelineSlice[];
  /** The reason for `verified` in one line, if there is more to say than yes or no. */
  readonly verdictNote?: string;
  /** In what the load differs from that of the limit, in one line. */
  readonly limitNote?: string;
  /** The operations that did not end well, by the code of the error. */
  readonly errors: Readonly<Record<string, number>>;
  /** What the cluster warned of, and which nodes stopped for good; each only once. */
  readonly warnings: readonly string[];
}

/** One row of the limit: the same bytes without a protocol. */
export interface LimitRow extends Measurement {
  readonly mode: 'opaque' | 'decoded';
}

/** Where a result comes from. Every command writes this. */
export interface ResultContext {
  readonly machine: Machine;
  /** Of Quorate. Absent in results of earlier versions. */
  readonly version?: string;
  /** The commit as Git names it, with `-dirty` if files had changed; null outside a checkout. */
  readonly commit: string | null;
  /** The command that was typed. */
  readonly commandLine: string;
  /** ISO 8601, UTC. */
  readonly startedAt: string;
}

/** What `limit --json` writes. */
export interface LimitResult extends ResultContext {
  readonly limits: readonly LimitRow[];
}

/** The timeouts that all runs had, in milliseconds. */
export interface Timeouts {
  readonly electionTimeoutMs: readonly [min: number, max: number];
  readonly heartbeatMs: number;
  /** Each operation's own deadline. */
  readonly operationTimeoutMs: number;
}

/** How long a small write and its `fdatasync` took on the disk of the runs, before they began. */
export interface DiskSync {
  readonly writeBytes: number;
  /** How many were timed, one after the other. */
  readonly syncs: number;
  readonly p50Ms: number | null;
  readonly maxMs: number | null;
}

/** What `run --json` writes. */
export interface BenchResult extends ResultContext {
  readonly seed: number;
  readonly runs: readonly RunResult[];
  /** Absent in results of earlier versions. */
  readonly timeouts?: Timeouts;
  /** Null with storage in memory. Absent in results of earlier versions. */
  readonly diskSync?: DiskSync | null;
  /** A sweep or its repeats were ended by an error or a signal, and these are the runs until then. */
  readonly incomplete?: true;
  /** Empty without `--limit`. */
  readonly limits: readonly LimitRow[];
}
