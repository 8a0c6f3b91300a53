/** The options of the command line that choose a workload and shape its load. Several commands share them. */
import { optionInvalid } from '@quorate/core';
import { Option } from 'commander';
import { payloadBytesMin, textBytesMin } from '../measurement/load/register-command.ts';
import { warmUpMsDefault } from '../measurement/measure-load.ts';
import { count, list, oneOf, option, share, sizeBytes, time } from '../platform/options.ts';
import { workloadDefault, workloadNames } from './kinds.ts';

export const workloadOption = () =>
  option('--workload <name>', workloadNames.join(', '), oneOf(workloadNames), workloadDefault);

/** Several workloads, with a run for each. */
export const workloadsOption = (names: readonly string[], byDefault: string) =>
  option('--workload <list>', `one run per workload: ${names.join(', ')}`, list(oneOf(names)), byDefault);

/** What the options of {@link operationOptions} were given. */
export interface OperationFlags {
  readonly payload: number;
  readonly keys: number;
  readonly reads: number;
  readonly cas: number;
  readonly timeout: number;
}

/** Of `run`, as they would be typed. */
export const timeDefaults = { duration: '10s', timeout: '5s' } as const;

/** What the operations of a workload are like, as `run` and `peers` take it. */
export const operationOptions = () => [
  payloadOption(),
  option(
    '--keys <count>',
    'number of registers, keys, locks, accounts, lists or files',
    count(1, 10_000_000),
    '1000',
  ),
  option('--reads <share>', 'fraction of operations that are reads, 0 to 1', share, '0.5'),
  option('--cas <share>', 'fraction of writes that are compare-and-set, 0 to 1', share, '0'),
  option('--timeout <time>', 'timeout of each operation', time(1, 600_000), timeDefaults.timeout),
];

export function operationSettings({ payload, keys, reads, cas, timeout }: OperationFlags) {
  return { payloadBytes: payload, keys, reads, compareAndSets: cas, timeoutMs: timeout };
}

const zipfMax = 5;

export const zipfOption = () =>
  option(
    '--zipf <exponent>',
    'choose keys by a Zipfian distribution, such as 0.99 (default: 0, all alike)',
    (name, text) => {
      if (/^\d*\.?\d+$/.test(text) && Number(text) <= zipfMax) return Number(text);
      throw optionInvalid(name, text, `a number from 0 to ${zipfMax}`);
    },
  );

export const runDurationOption = (byDefault: string) =>
  option('--duration <time>', 'duration of each run, excluding warm-up', time(500, 3_600_000), byDefault);

export const warmUpOption = () =>
  option(
    '--warm-up <time>',
    'time under load before measuring; with few clients, the JIT compiler needs about 20s',
    time(0, 600_000),
    `${warmUpMsDefault / 1_000}s`,
  );

export const clientCount = count(1, 100_000);

export const verifyOption = () => new Option('--no-verify', 'do not record or check the history');

/** The size of a written value, as `run` and `limit` take it. */
export const payloadOption = () =>
  option(
    '--payload <size>',
    `size of a value; padded to at least ${textBytesMin} bytes`,
    (name, text) => sizeBytes(name, text, { min: payloadBytesMin, max: 2 ** 20 }),
    '16',
  );

export const shardCount = count(1, 256);

export const spanCount = count(1, 2);

export const replicasOption = (min: number) =>
  option('--replicas <count>', 'replicas per shard', count(min, 31));

export const preloadOption = () =>
  option(
    '--preload <count>',
    'migration: keys written before the load (default: 100000)',
    count(0, 10_000_000),
  );
