/** `quorate-bench failover`: how long a cluster under load is without a leader, over many trials. */

import { Command } from 'commander';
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
import { requireWritable, writeJsonFile } from '../result-file.ts';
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
}

const kindNames = failoverKinds.map(({ name }) => name);

const notes = `
Each trial strikes a whole cluster at a random moment of the heartbeat, and
takes the time from the order to strike to the first write acknowledged under
another leader; of a transfer, the longest time between two acknowledgements
around it. Then the node restarts, resumes or is reachable again, and the next
trial begins once all have caught up. For figures that can be relied on take
--trials 500: all four kinds of one algorithm then take about a quarter of an
hour where nothing else runs, and much of that is a dead node's restart.

Every write is accounted for: none acknowledged may be lost, none carried out
twice, and the history must be linearizable. The disk is that of the temporary
directory; TMPDIR names another place. With --workload lock, each lock must have
one holder at a time and growing tokens. The other workloads are described by
run --help.

Exit code: 0 all is well; 1 a trial could not be carried out, or a write, a lock
or the history is at fault; 2 wrong usage, or an error such as a full disk.`;

export function failoverCommand(): Command {
  const command = new Command('failover')
    .description(
      'Takes the leader away again and again, on real threads and a real disk under load, and shows how long ' +
        'the cluster needs to serve again: median, p99, max, mean and the distribution.',
    )
    .addOption(algorithmsOption())
    .addOption(
      option(
        '--kind <list>',
        `how the leader is lost: ${kindNames.join(', ')}`,
        (name, text) => listOf(name, text, (item, one) => choice(item, one, kindNames)),
        kindNames.join(','),
      ),
    )
    .addOption(option('--trials <count>', 'of each algorithm and kind', count(1, 100_000), '50'))
    .addOption(workloadOption())
    .addOption(
      option('--outstanding <count>', 'operations outstanding, in a closed loop', count(1, 100_000), '64'),
    );
  for (const one of [...layoutOptions(), ...electionOptions()]) command.addOption(one);
  return command
    .option(
      '--no-hint',
      "do not report the end of a leader's thread to the other nodes, so that only its silence shows it",
    )
    .addOption(option('--seed <number>', 'of moments, keys and values (default: drawn)', count(0, seedMax)))
    .option('--no-verify', 'keep no history and check nothing')
    .option('--json <file>', 'write the whole result there, every trial with its parts')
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
  printResult(result, options.workload);
  if (result.failovers.some((series) => whatDoesNotHold(series) !== undefined)) process.exitCode = 1;
}

/** @throws CodedError `ERR_OPTION_INVALID` */
function checkedOptions(flags: FailoverFlags): FailoverOptions {
  if (flags.json !== undefined) requireWritable('--json', flags.json);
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
