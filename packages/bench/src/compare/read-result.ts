/** Reads what `run --json` has written, in any version, also after an editor or a shell has changed its encoding. */
import { CodedError } from '@quorate/core';
import { millisecondsIn } from '../options.ts';
import type { BenchResult, RunResult } from '../result.ts';
import { readTextFile } from '../text-file.ts';

/** The fields that a comparison reads. */
export type StoredRun = Pick<RunResult, keyof typeof runShape>;

export interface StoredResult extends Pick<BenchResult, Exclude<keyof typeof resultShape, 'runs'>> {
  readonly file: string;
  readonly runs: readonly StoredRun[];
}

/** A longer text cannot be one string. */
const fileBytesMax = 500 * 2 ** 20;

/** @throws CodedError `ERR_OPTION_INVALID`, in one line that names the file */
export function readResult(file: string): StoredResult {
  const text = readTextFile(file, fileBytesMax, (why) => refusal(file, why));
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw refusal(file, text.trim() === '' ? 'is empty' : 'is not valid JSON, or is truncated');
  }
  const wrong = object(resultShape)(value);
  if (wrong !== undefined) {
    const what = wrong === '' ? 'it is not an object' : `${wrong.slice(1)} is missing or invalid`;
    throw refusal(file, `is not a result of run --json: ${what}`);
  }
  const result = { ...(value as Omit<StoredResult, 'file'>), file };
  if (result.runs.length === 0) throw refusal(file, 'has no runs');
  return result;
}

function refusal(file: string, why: string): CodedError {
  return new CodedError('ERR_OPTION_INVALID', `${JSON.stringify(file)} ${why}`, { file });
}

/** Returns the path to what is wrong within a value, such as `.runs[0].clients`; undefined if nothing is. */
type Check = (value: unknown) => string | undefined;

const holds =
  (isRight: (value: unknown) => boolean): Check =>
  (value) =>
    isRight(value) ? undefined : '';
const text = holds((value) => typeof value === 'string');
const flag = holds((value) => typeof value === 'boolean');
const amount = holds((value) => typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER);
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || value === null ? undefined : check(value);

function object(shape: Readonly<Record<string, Check>>): Check {
  return (value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return '';
    for (const [name, check] of Object.entries(shape)) {
      const wrong = check((value as Record<string, unknown>)[name]);
      if (wrong !== undefined) return `.${name}${wrong}`;
    }
    return undefined;
  };
}

function list(check: Check): Check {
  return (value) => {
    if (!Array.isArray(value)) return '';
    const at = value.findIndex((item) => check(item) !== undefined);
    return at === -1 ? undefined : `[${at}]${check(value[at])}`;
  };
}

const figure = optional(amount);
const time = holds((value) => typeof value === 'string' && millisecondsIn(value) >= 0);

const runShape = {
  algorithm: text,
  workload: optional(text),
  nodes: amount,
  processes: figure,
  acceptQuorum: figure,
  linkDelayMs: optional((value) => (Array.isArray(value) ? list(list(amount)) : amount)(value)),
  cost: optional(object({ messages: amount, bytes: amount, syncs: figure })),
  shards: figure,
  replicas: figure,
  span: figure,
  preload: figure,
  storage: text,
  payloadBytes: amount,
  clients: amount,
  keys: figure,
  reads: figure,
  compareAndSets: figure,
  consistency: optional(text),
  spread: optional(flag),
  ratePerSecond: figure,
  swept: optional(object({ duration: optional(time), timeout: optional(time) })),
  warmUpSeconds: figure,
  durationSeconds: amount,
  operations: object({ ok: amount, failed: amount, unknown: amount }),
  throughputPerSecond: amount,
  cpuMicrosecondsPerOperation: figure,
  latencyMs: object({ p50: figure, p90: figure, p99: figure, p999: figure }),
  timeline: list(object({ second: amount, ok: amount, p50Ms: figure, p99Ms: figure })),
  faults: list(object({ kind: text, atMs: amount, firstAckAfterMs: figure })),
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
