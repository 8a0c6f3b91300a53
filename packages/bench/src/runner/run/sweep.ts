/** Reads `--sweep OPTION=V1,V2`, and makes the combinations of several sweeps. */

import { optionInvalid } from '@quorate/core';
import type { Command, Option } from 'commander';
import type { Swept, Variant } from '../../measurement/result.ts';
import { choice } from '../../platform/options.ts';

/** They take a list anyway, so a sweep of one is that list, and its runs stay shares of each other. */
export const listOptions: readonly string[] = [
  'algorithm',
  'accept-quorum',
  'workload',
  'shards',
  'span',
  'clients',
];

/** They say what is measured beside the runs or where it goes. Every other option shapes a run. */
const unsweepable = ['sweep', 'repeat', 'config', 'limit', 'history', 'report', 'charts', 'json', 'csv'];

/** Bounds the result, which is kept in memory and written as one file. */
const runsMax = 2_000;

/** One value of each sweep. */
export interface Combination {
  /** As typed. Of an option that takes a list, the whole list. */
  readonly swept: Swept;
  /** As the options would have been read, by the names that commander gives them. */
  readonly flags: Readonly<Record<string, unknown>>;
}

interface Sweep {
  readonly name: string;
  /** As commander names it: `warmUp` for `warm-up`. */
  readonly flag: string;
  readonly values: readonly { readonly text: string; readonly value: unknown }[];
}

/**
 * Every combination of the values; the last sweep varies fastest. Without a sweep, one that changes nothing.
 * @param command has read its other options
 * @throws CodedError `ERR_OPTION_INVALID`
 */
export function combinationsOf(texts: readonly string[], command: Command): Combination[] {
  const sweeps = texts.map((text) => readSweep(text, command));
  const twice = sweeps.find(({ name }, at) => sweeps.findIndex((other) => other.name === name) < at);
  if (twice !== undefined) throw optionInvalid('--sweep', twice.name, 'one --sweep for each option');
  requireFewRuns(sweeps.reduce((product, { values }) => product * values.length, 1));
  return sweeps.reduce<Combination[]>(
    (combinations, { name, flag, values }) =>
      combinations.flatMap(({ swept, flags }) =>
        values.map(({ text, value }) => ({
          swept: { ...swept, [name]: text },
          flags: { ...flags, [flag]: value },
        })),
      ),
    [{ swept: {}, flags: {} }],
  );
}

/** @throws CodedError `ERR_OPTION_INVALID` */
export function requireFewRuns(runs: number): void {
  if (runs > runsMax)
    throw optionInvalid('--sweep and --repeat', `${runs} runs`, `at most ${runsMax} runs in total`);
}

function readSweep(text: string, command: Command): Sweep {
  const [, typedName, list] = /^(?:--)?([^=]+)=(.*)$/s.exec(text) ?? [];
  if (typedName === undefined || list === undefined)
    throw optionInvalid('--sweep', text, 'OPTION=V1,V2 such as payload=16,1KiB');
  const options = new Map(command.options.map((one) => [one.name().replace(/^no-/, ''), one]));
  const names = [...options.keys()].filter((one) => !unsweepable.includes(one));
  const name = choice('--sweep', typedName, names);
  const option = options.get(name) as Option;
  const flag = option.attributeName();
  if (command.getOptionValueSource(flag) === 'cli')
    throw optionInvalid('--sweep', text, `a sweep of ${name} or its own option, not both`);
  const items = listOptions.includes(name) ? [list] : list.split(',').map((item) => item.trim());
  const values = items.map((item) => ({ text: item, value: readValue(name, item, option) }));
  if (new Set(values.map(({ value }) => JSON.stringify(value))).size < values.length)
    throw optionInvalid('--sweep', text, 'a comma-separated list without duplicates');
  return { name, flag, values };
}

function readValue(name: string, text: string, { parseArg: read }: Option): unknown {
  if (read === undefined) return choice(`--sweep ${name}`, text, ['on', 'off']) === 'on';
  if (!['faults', 'clients-at', 'regions'].includes(name)) return read<unknown>(text, undefined);
  if (name === 'faults' && text === 'list')
    throw optionInvalid('--sweep faults', text, 'the faults that --faults list prints');
  // The comma parts the values of the sweep, so `+` joins the faults, clients or regions of one run.
  return read<unknown>(text.replaceAll('+', ','), undefined);
}

/** `payload 1KiB` for each swept option, but for those that every row shows anyway. */
export function showSwept({ swept = {} }: Variant): string[] {
  return Object.entries(swept).flatMap(([name, text]) =>
    listOptions.includes(name) ? [] : `${name} ${text}`,
  );
}
