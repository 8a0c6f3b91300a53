/** `quorate-bench compare`: says what changed beyond noise between two results of `run`. */

import { optionInvalid, printable } from '@quorate/core';
import { loadAlgorithm } from '@quorate/simulation';
import { Command } from 'commander';
import { compareResults, isNoWorse } from '../compare/comparison.ts';
import { readResult, type StoredResult } from '../compare/read-result.ts';
import { choice, option } from '../options.ts';
import { requireWritable, writeJsonFile } from '../result-file.ts';
import { comparisonText } from '../terminal/comparison-text.ts';
import { print } from '../terminal/lines.ts';

interface CompareFlags {
  readonly algorithm?: readonly [a: string, b: string];
  readonly json?: string;
}

const notes = `
Runs under the same conditions are partners. If each file has one algorithm
only, these two are compared. Noise is known from repeats, so write the files
with run --repeat 5 or more: single runs give hints and no verdict.

  quorate-bench compare before.json after.json
  quorate-bench compare both.json both.json --algorithm raft,multi-paxos

Exit code: 0 nothing is shown to be worse; 1 a figure of B is worse beyond
noise, or a run of B failed its check, lost its quorum or acknowledged nothing;
2 wrong usage, a file that is no result, or no run with a partner.`;

export function compareCommand(): Command {
  return new Command('compare')
    .description(
      'Pairs the runs of two results of run --json, and says which of throughput, latency, CPU time and the ' +
        'gap after faults changed beyond noise.',
    )
    .argument('<A.json>', 'the baseline')
    .argument('<B.json>', 'what is judged against it')
    .addOption(
      option(
        '--algorithm <of-A,of-B>',
        'take only these runs from each file; names, or paths of protocols',
        readAlgorithms,
      ),
    )
    .option('--json <file>', 'write the whole result there')
    .addHelpText('after', notes)
    .action(compare);
}

function readAlgorithms(name: string, text: string): readonly [string, string] {
  const [ofA, ofB, ...more] = text.split(',').map((part) => part.trim());
  if (!ofA || more.length > 0) throw optionInvalid(name, text, 'one or two names, such as raft,multi-paxos');
  return [ofA, ofB ?? ofA];
}

async function compare(fileA: string, fileB: string, { algorithm, json }: CompareFlags): Promise<void> {
  if (json !== undefined) requireWritable('--json', json, [fileA, fileB]);
  const comparison = compareResults(
    await withOnly(algorithm?.[0], readResult(fileA)),
    await withOnly(algorithm?.[1], readResult(fileB)),
  );
  if (json !== undefined) writeJsonFile(json, comparison);
  print(comparisonText(comparison));
  if (!isNoWorse(comparison)) process.exitCode = 1;
}

/** @param given the name that the result has for the algorithm, or the path of the module that has that name */
async function withOnly(given: string | undefined, result: StoredResult): Promise<StoredResult> {
  if (given === undefined) return result;
  const names = [...new Set(result.runs.map((run) => run.algorithm))];
  const isModule = !names.includes(given) && /[/\\.]/.test(given);
  const name = isModule ? (await loadAlgorithm(given)).name : given;
  const algorithm = choice('--algorithm', printable(name), names.map(printable));
  return { ...result, runs: result.runs.filter((run) => printable(run.algorithm) === algorithm) };
}
