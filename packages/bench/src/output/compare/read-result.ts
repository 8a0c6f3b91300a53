/** Reads what `run --json` has written, in any version, also after an editor or a shell has changed its encoding. */

import { millisecondsIn } from '@quorate/core/internal';
import type { BenchResult, RunResult } from '../../measurement/result.ts';
import {
  amount,
  flag,
  holds,
  list,
  object,
  optional,
  readJsonFile,
  refusal,
  text,
} from '../../platform/json-file.ts';

/** The fields that a comparison reads. */
export type StoredRun = Pick<RunResult, keyof typeof runShape>;

export interface StoredResult extends Pick<BenchResult, Exclude<keyof typeof resultShape, 'runs'>> {
  readonly file: string;
  readonly runs: readonly StoredRun[];
}

/** @throws CodedError `ERR_OPTION_INVALID`, in one line that names the file */
export function readResult(file: string): StoredResult {
  const value = readJsonFile(file, 'a result of run --json', object(resultShape));
  const result = { ...(value as Omit<StoredResult, 'file'>), file };
  if (result.runs.length === 0) throw refusal(file, 'has no runs');
  return result;
}

const figure = optional(amount);
const outage = object({ atMs: amount, durationMs: figure });
const time = holds((value) => typeof value === 'string' && millisecondsIn(value) >= 0);

const amongFailed = optional(list(text));
const operations = object({ ok: amount, failed: amount, unknown: amount });
const latencyMs = object({ p50: figure, p90: figure, p99: figure, p999: figure, amongFailed });
const latencyOfKind = optional(object({ p50: figure, amongFailed }));

const runShape = {
  algorithm: text,
  workload: optional(text),
  nodes: amount,
  processes: figure,
  acceptQuorum: figure,
  runningCluster: optional(object({})),
  simulated: optional(object({ syncMs: amount })),
  timeouts: optional(object({ electionTimeoutMs: list(amount), heartbeatMs: amount })),
  linkDelayMs: optional((value) => (Array.isArray(value) ? list(list(amount)) : amount)(value)),
  jitterMs: figure,
  loss: figure,
  regions: optional(list(text)),
  cost: optional(object({ messages: amount, bytes: amount, syncs: figure })),
  shards: figure,
  replicas: figure,
  span: figure,
  preload: figure,
  storage: text,
  payloadBytes: amount,
  clients: amount,
  clientsAt: optional(list(object({ at: text }))),
  keys: figure,
  zipf: figure,
  reads: figure,
  compareAndSets: figure,
  consistency: optional(text),
  leaseReads: optional(flag),
  spread: optional(flag),
  handOverWhenSlow: optional(flag),
  spareFollowers: optional(flag),
  ratePerSecond: figure,
  swept: optional(object({ duration: optional(time), timeout: optional(time) })),
  warmUpSeconds: figure,
  durationSeconds: amount,
  operations,
  throughputPerSecond: amount,
  cpuMicrosecondsPerOperation: figure,
  latencyMs,
  readLatencyMs: latencyOfKind,
  writeLatencyMs: latencyOfKind,
  timeline: list(object({ second: amount, ok: amount, p50Ms: figure, p99Ms: figure })),
  faults: list(
    object({ kind: text, atMs: amount, firstAckAfterMs: figure, outages: optional(list(outage)) }),
  ),
  errors: object({}),
  recorded: flag,
  verified: optional(flag),
};

const resultShape = {
  runs: list(object(runShape)),
  machine: object({ cpu: text, cores: amount, memoryBytes: amount, node: text, platform: text }),
  commit: optional(text),
  commandLine: optional(text),
  diskSync: optional(object({ p50Ms: figure })),
  timeouts: optional(
    object({ electionTimeoutMs: list(amount), heartbeatMs: amount, operationTimeoutMs: amount }),
  ),
  incomplete: optional(flag),
};
