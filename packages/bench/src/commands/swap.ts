/** `quorate-bench swap`: how long a cluster under load stalls when its algorithm is swapped. */

import { optionInvalid } from '@quorate/core';
import { Command } from 'commander';
import { describeContext } from '../machine.ts';
import {
  algorithmsOption,
  count,
  drawnSeed,
  type ElectionFlags,
  electionOptions,
  electionTimes,
  option,
  seedMax,
  workloadOption,
} from '../options.ts';
import { showSteadyLoad, steadyLoad } from '../outage/audited-load.ts';
import { chosenLayout, type LayoutFlags, layoutOptions } from '../outage/layout-options.ts';
import { withProgress } from '../progress.ts';
import { showLayout, showMachine } from '../report/figures.ts';
import { requireWritable, writeJsonFile } from '../result-file.ts';
import { measureSwaps, type SwapOptions } from '../swap/measure-swaps.ts';
import { type SwapResult, swapTable, whatDoesNotHold } from '../swap/result.ts';
import { print, printError } from '../terminal/lines.ts';

interface SwapFlags extends ElectionFlags, LayoutFlags {
  readonly algorithm: string[];
  readonly swaps: number;
  readonly outstanding: number;
  readonly seed?: number;
  readonly verify: boolean;
  readonly json?: string;
}

const notes = `
The cluster runs under load, on real threads and a real disk, and switches back
and forth between two algorithms. The stall of a swap is the longest gap between
two acknowledgements, from the request until shortly after the new algorithm has
a leader.

The command checks that no acknowledged write is lost or applied twice, and that
the history is linearizable. With --workload lock, it checks mutual exclusion
and increasing fencing tokens. See "run --help" for the other workloads.

Data is written to the temporary directory. Set TMPDIR to use another disk.

Exit code:
  0  success
  1  a swap could not be completed, or a check failed
  2  invalid usage, or an error such as a full disk

Example:
  quorate-bench swap --swaps 10 --workload kv`;

export function swapCommand(): Command {
  const command = new Command('swap')
    .description('Measure how long a running cluster stalls when its algorithm is swapped.')
    .addOption(algorithmsOption('--algorithm <two>', 'the initial algorithm and the one to swap to'))
    .addOption(
      option('--swaps <count>', 'number of swaps; a round trip counts as two', count(1, 100_000), '20'),
    )
    .addOption(workloadOption())
    .addOption(
      option('--outstanding <count>', 'operations in flight (closed loop)', count(1, 100_000), '1024'),
    );
  for (const one of [...layoutOptions(), ...electionOptions()]) command.addOption(one);
  return command
    .addOption(
      option('--seed <number>', 'seed for timing, keys and values (default: random)', count(0, seedMax)),
    )
    .option('--no-verify', 'do not record or check the history')
    .option('--json <file>', 'write the full result, with every swap, to this file')
    .addHelpText('after', notes)
    .action(run);
}

async function run(flags: SwapFlags): Promise<void> {
  const options = checkedOptions(flags);
  const context = describeContext(process.argv.slice(2));
  const series = await withProgress(({ update }) => measureSwaps(options, update));
  const { storage, payloadBytes } = steadyLoad;
  const { outstanding, electionTimeoutMs, heartbeatMs, seed } = options;
  const conditions = {
    ...options.layout,
    storage,
    payloadBytes,
    outstanding,
    electionTimeoutMs,
    heartbeatMs,
  };
  const result: SwapResult = { ...context, seed, conditions, series };
  if (flags.json !== undefined) writeJsonFile(flags.json, result);
  print(`${showMachine(context.machine)}, seed ${seed}`);
  print(`${conditions.nodes} nodes · ${storage} · ${showSteadyLoad(options.workload, outstanding)}`);
  if (conditions.shards !== undefined) print(showLayout(conditions).join(' · '));
  print(swapTable(series));
  const failure = whatDoesNotHold(series);
  if (failure === undefined) return;
  printError(failure);
  process.exitCode = 1;
}

/** @throws CodedError `ERR_OPTION_INVALID` */
function checkedOptions(flags: SwapFlags): SwapOptions {
  const [from, to, ...more] = flags.algorithm;
  if (from === undefined || to === undefined || more.length > 0) {
    throw optionInvalid('--algorithm', flags.algorithm.join(','), 'two different algorithms');
  }
  if (flags.json !== undefined) requireWritable('--json', flags.json);
  return {
    algorithms: [from, to],
    swaps: flags.swaps,
    workload: flags.workload,
    layout: chosenLayout(flags),
    outstanding: flags.outstanding,
    ...electionTimes(flags),
    seed: flags.seed ?? drawnSeed(),
    verify: flags.verify,
  };
}
