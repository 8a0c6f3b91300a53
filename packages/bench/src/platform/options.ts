/**
 * The options of the command line: how a subcommand declares them, and how their values are read.
 *
 * A value is read strictly. Every reader throws `ERR_OPTION_INVALID`, which names the option, the value and what is
 * allowed; `10`, for one, is not a duration, because it has no unit.
 */

import { algorithms } from '@quorate/consensus';
import { optionInvalid } from '@quorate/core';
import { algorithmSource } from '@quorate/simulation';
import { Option } from 'commander';
import { payloadBytesMin, textBytesMin } from '../measurement/load/register-command.ts';
import { warmUpMsDefault } from '../measurement/measure-load.ts';
import { workloadDefault, workloadNames } from '../workloads/kinds.ts';

/**
 * An option with a value, for commander.
 * @param byDefault as it would be typed, and as `--help` shows it
 */
export function option<T>(flags: string, about: string, read: Reader<T>, byDefault?: string): Option {
  const name = flags.split(' ')[0] ?? flags;
  const made = new Option(flags, about).argParser((text) => read(name, text));
  return byDefault === undefined ? made : made.default(read(name, byDefault), byDefault);
}

/** Which algorithms to run, as a cluster takes them; by default the built-in ones. */
export const algorithmsOption = (
  flags = '--algorithm <list>',
  about = `${algorithms.join(', ')}, omni-paxos`,
) =>
  option(
    flags,
    `${about}; for a custom protocol, give the path of its module`,
    list(algorithmSource),
    algorithms.join(','),
  );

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

export const runDurationOption = (byDefault: string) =>
  option('--duration <time>', 'duration of each run, excluding warm-up', time(500, 3_600_000), byDefault);

export const warmUpOption = () =>
  option(
    '--warm-up <time>',
    'time under load before measuring; with few clients, the JIT compiler needs about 20s',
    time(0, 600_000),
    `${warmUpMsDefault / 1_000}s`,
  );

/** Turns the text of an option into its value, or throws. Bounds are inclusive. */
type Reader<T> = (name: string, text: string) => T;

export function count(min: number, max: number): Reader<number> {
  return (name, text) => wholeNumber(name, text, { min, max });
}

export function time(minMs: number, maxMs: number): Reader<number> {
  return (name, text) => durationMs(name, text, { min: minMs, max: maxMs });
}

export function oneOf<const T extends string>(choices: readonly T[]): Reader<T> {
  return (name, text) => choice(name, text, choices);
}

export function list<T>(item: Reader<T>): Reader<T[]> {
  return (name, text) => listOf(name, text, item);
}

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

/** Seeds are 32 bits wide. */
export const seedMax = 2 ** 32 - 1;

export const seedOption = (chooses: string) =>
  option('--seed <number>', `seed for ${chooses} (default: random)`, count(0, seedMax));

export function drawnSeed(): number {
  return Math.floor(Math.random() * (seedMax + 1));
}

/** The least and the greatest value allowed, in the unit of the result. */
interface Bounds {
  readonly min: number;
  readonly max: number;
}

const millisecondsPer: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
const bytesPer: Readonly<Record<string, number>> = { '': 1, B: 1, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 };

/** Reads `500ms`, `10s`, `1.5s`, `2m` or `1h`, into whole milliseconds. */
export function durationMs(option: string, text: string, { min, max }: Bounds): number {
  const allowed = `a duration such as 500ms, 10s or 2m, from ${showDuration(min)} to ${showDuration(max)}`;
  const milliseconds = millisecondsIn(text);
  if (!(milliseconds >= min && milliseconds <= max)) throw optionInvalid(option, text, allowed);
  return milliseconds;
}

/** NaN if the text is no duration. */
export function millisecondsIn(text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text) ?? [];
  return Math.round(Number(amount) * (millisecondsPer[unit] ?? Number.NaN));
}

/** Reads `150-300`: two whole numbers of milliseconds, the first one smaller. */
export function rangeMs(
  option: string,
  text: string,
  { min, max }: Bounds,
): readonly [min: number, max: number] {
  const allowed = `two whole numbers of milliseconds such as 150-300, within ${min}-${max}`;
  const [, from, to] = /^(\d+)-(\d+)$/.exec(text) ?? [];
  const range = [Number(from), Number(to)] as const;
  const isRange = range[0] >= min && range[1] > range[0] && range[1] <= max;
  if (!isRange) throw optionInvalid(option, text, allowed);
  return range;
}

/** Reads `16`, `16B`, `4KiB` or `1MiB`, into bytes. */
export function sizeBytes(option: string, text: string, { min, max }: Bounds): number {
  const allowed = `a size in bytes such as 16, 4KiB or 1MiB, from ${min} to ${max}`;
  const [, amount, unit] = /^(\d+)(|B|KiB|MiB|GiB)$/.exec(text) ?? [];
  if (amount === undefined || unit === undefined) throw optionInvalid(option, text, allowed);
  const bytes = Number(amount) * (bytesPer[unit] ?? Number.NaN);
  if (!(bytes >= min && bytes <= max)) throw optionInvalid(option, text, allowed);
  return bytes;
}

export function wholeNumber(option: string, text: string, { min, max }: Bounds): number {
  const allowed = `a whole number from ${min} to ${max}`;
  const value = Number(text);
  const isWhole = /^-?\d+$/.test(text) && Number.isSafeInteger(value);
  if (!isWhole || value < min || value > max) throw optionInvalid(option, text, allowed);
  return value;
}

/** Reads a share of a whole, such as `0.5`. */
export function share(option: string, text: string): number {
  const value = Number(text);
  const isShare = /^\d*\.?\d+$/.test(text) && value >= 0 && value <= 1;
  if (!isShare) throw optionInvalid(option, text, 'a number from 0 to 1');
  return value;
}

export function choice<const T extends string>(option: string, text: string, choices: readonly T[]): T {
  const chosen = choices.find((one) => one === text);
  if (chosen === undefined) throw optionInvalid(option, text, choices.join(', '));
  return chosen;
}

/** Reads a list such as `1,64,1024`: at least one item, none twice, each as `item` reads it. */
export function listOf<T>(option: string, text: string, item: Reader<T>): T[] {
  const items = text.split(',').map((part) => item(option, part.trim()));
  if (new Set(items).size !== items.length)
    throw optionInvalid(option, text, 'a comma-separated list without duplicates');
  return items;
}

export function showDuration(milliseconds: number): string {
  if (milliseconds >= 3_600_000 && milliseconds % 3_600_000 === 0) return `${milliseconds / 3_600_000}h`;
  return milliseconds % 1_000 === 0 ? `${milliseconds / 1_000}s` : `${milliseconds}ms`;
}
