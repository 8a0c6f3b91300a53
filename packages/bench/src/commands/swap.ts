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
The stall of a swap is the longest time between two acknowledgements, from the
order until soon after the new algorithm has a leader. Every write is accounted
for: none acknowledged may be lost, none carried out twice, and the history must
be linearizable. The disk is that of the temporary directory; TMPDIR names
another place. With --workload lock, each lock must have one holder at a time
and growing tokens. The other workloads are described by run --help.

Exit code: 0 all is well; 1 a swap could not be carried out, or a write, a lock
or the history is at fault; 2 wrong usage, or an error such as a full disk.`;

export function swapCommand(): Command {
  const command = new Command('swap')
    .description(
      'Swaps the algorithm of a running cluster, there and back, on real threads and a real disk under load, ' +
        'and shows how long each swap stalls it.',
    )
    .addOption(algorithmsOption('--algorithm <two>', 'where it begins, and what it is swapped for'))
    .addOption(option('--swaps <count>', 'there and back are two', count(1, 100_000), '20'))
    .addOption(workloadOption())
    .addOption(
      option('--outstanding <count>', 'operations outstanding, in a closed loop', count(1, 100_000), '1024'),
    );
  for (const one of [...layoutOptions(), ...electionOptions()]) command.addOption(one);
  return command
    .addOption(option('--seed <number>', 'of moments, keys and values (default: drawn)', count(0, seedMax)))
    .option('--no-verify', 'keep no history and check nothing')
    .option('--json <file>', 'write the whole result there, every swap')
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
