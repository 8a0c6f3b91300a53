/** `quorate-bench failover`: how long a cluster under load is without a leader, over many trials. */

import { Command } from 'commander';
import { failoversCsv } from '../csv.ts';
import { type FailoverOptions, measureFailovers } from '../failover/measure-failovers.ts';
import { type FailoverResult, failoverTable, whatDoesNotHold } from '../failover/result.ts';
import { failoverKinds } from '../failover/trial.ts';
import { describeContext } from '../machine.ts';
import {
  algorithmsOption,
  choice,
  count,
  drawnSeed,
  type ElectionFlags,
  electionOptions,
  electionTimes,
  listOf,
  option,
  seedMax,
  workloadOption,
} from '../options.ts';
import { showSteadyLoad, steadyLoad } from '../outage/audited-load.ts';
import { chosenLayout, type LayoutFlags, layoutOptions } from '../outage/layout-options.ts';
import { withProgress } from '../progress.ts';
import { showLayout, showMachine } from '../report/figures.ts';
import { requireWritable, writeJsonFile, writeTextFile } from '../result-file.ts';
import { print, printError } from '../terminal/lines.ts';

interface FailoverFlags extends ElectionFlags, LayoutFlags {
  readonly algorithm: string[];
  readonly kind: string[];
  readonly trials: number;
  readonly outstanding: number;
  readonly hint: boolean;
  readonly seed?: number;
  readonly verify: boolean;
  readonly json?: string;
  readonly csv?: string;
}

const kindNames = failoverKinds.map(({ name }) => name);

const notes = `
The cluster runs under load, on real threads and a real disk. Each trial removes
the leader at a random point in the heartbeat interval, and measures the time
from requesting the fault to the first write acknowledged by a new leader. For a
transfer, it measures the longest gap between two acknowledgements. The next
trial starts when the old leader is back and all nodes have caught up.

For reliable figures, use --trials 500. All four kinds then take about 15
minutes per algorithm on an idle machine, much of it spent restarting nodes.

The command checks that no acknowledged write is lost or applied twice, and that
the history is linearizable. With --workload lock, it checks mutual exclusion
and increasing fencing tokens. See "run --help" for the other workloads.

Data is written to the temporary directory. Set TMPDIR to use another disk.

Exit code:
  0  success
  1  a trial could not be completed, or a check failed
  2  invalid usage, or an error such as a full disk

Example:
  quorate-bench failover --algorithm raft --trials 20`;

export function failoverCommand(): Command {
  const command = new Command('failover')
    .description('Measure how long a cluster takes to recover from losing its leader.')
    .addOption(algorithmsOption())
    .addOption(
      option(
        '--kind <list>',
        `how the leader is lost: ${kindNames.join(', ')}`,
        (name, text) => listOf(name, text, (item, one) => choice(item, one, kindNames)),
        kindNames.join(','),
      ),
    )
    .addOption(option('--trials <count>', 'trials per algorithm and kind', count(1, 100_000), '50'))
    .addOption(workloadOption())
    .addOption(
      option('--outstanding <count>', 'operations in flight (closed loop)', count(1, 100_000), '64'),
    );
  for (const one of [...layoutOptions(), ...electionOptions()]) command.addOption(one);
  return command
    .option(
      '--no-hint',
      "do not notify the other nodes when the leader's thread exits, so that they must wait for a timeout",
    )
    .addOption(
      option('--seed <number>', 'seed for timing, keys and values (default: random)', count(0, seedMax)),
    )
    .option('--no-verify', 'do not record or check the history')
    .option('--json <file>', 'write the full result, with the phases of each trial, to this file')
    .option('--csv <file>', 'write one row per trial to this file')
    .addHelpText('after', notes)
    .action(run);
}

async function run(flags: FailoverFlags): Promise<void> {
  const options = checkedOptions(flags);
  const context = describeContext(process.argv.slice(2));
  const failovers = await withProgress(({ update }) => measureFailovers(options, update));
  const { storage, payloadBytes } = steadyLoad;
  const { outstanding, electionTimeoutMs, heartbeatMs, peerDownHints, seed } = options;
  const chosen = { outstanding, electionTimeoutMs, heartbeatMs, peerDownHints };
  const result: FailoverResult = {
    ...context,
    seed,
    conditions: { ...options.layout, storage, payloadBytes, ...chosen },
    failovers,
  };
  if (flags.json !== undefined) writeJsonFile(flags.json, result);
  if (flags.csv !== undefined) writeTextFile(flags.csv, failoversCsv(result));
  printResult(result, options.workload);
  if (result.failovers.some((series) => whatDoesNotHold(series) !== undefined)) process.exitCode = 1;
}

/** @throws CodedError `ERR_OPTION_INVALID` */
function checkedOptions(flags: FailoverFlags): FailoverOptions {
  if (flags.json !== undefined) requireWritable('--json', flags.json, [flags.csv]);
  if (flags.csv !== undefined) requireWritable('--csv', flags.csv);
  return {
    algorithms: flags.algorithm,
    kinds: failoverKinds.filter(({ name }) => flags.kind.includes(name)),
    trials: flags.trials,
    workload: flags.workload,
    layout: chosenLayout(flags),
    outstanding: flags.outstanding,
    ...electionTimes(flags),
    peerDownHints: flags.hint,
    seed: flags.seed ?? drawnSeed(),
    verify: flags.verify,
  };
}

function printResult({ machine, seed, conditions, failovers }: FailoverResult, workload: string): void {
  const { nodes, storage, outstanding, electionTimeoutMs, heartbeatMs, peerDownHints } = conditions;
  print(`${showMachine(machine)}, seed ${seed}`);
  const line = [
    `${nodes} nodes`,
    storage,
    showSteadyLoad(workload, outstanding),
    `election timeout ${electionTimeoutMs.join('-')} ms`,
    `heartbeat ${heartbeatMs} ms`,
    peerDownHints ? 'peer-down notices' : 'no peer-down notices',
  ].join(' · ');
  print(line);
  if (conditions.shards !== undefined) print(showLayout(conditions).join(' · '));
  print(failoverTable(failovers));
  for (const series of failovers) {
    const failure = whatDoesNotHold(series);
    if (failure !== undefined) printError(`${series.algorithm}, ${series.kind}: ${failure}`);
  }
}
