/** The conditions and the tables of a result of `run`, as text for the terminal. */

import type { BenchResult, RunResult } from '../../measurement/result.ts';
import { groupedBy } from '../../measurement/samples.ts';
import { simulatedNote } from '../../measurement/settings-text.ts';
import { wrapped } from '../../platform/lines.ts';
import { runNoise } from '../compare/noise.ts';
import { notesOfRun, showConditions, showLoad, showMachine, showRepeats } from '../figures.ts';
import { headlineOf } from '../report/headline.ts';
import { overloadLines } from './overload-text.ts';
import { limitTable, noteLines, runTable, summaryTable } from './run-tables.ts';

export function resultText({ machine, runs, limits, seed }: BenchResult): string {
  const isSeedSwept = runs.some(({ swept }) => swept?.['seed'] !== undefined);
  const lines = [
    isSeedSwept ? showMachine(machine) : `${showMachine(machine)}, seed ${seed}`,
    ...groupedBy(runs, ({ workload }) => String(workload)).map(sharedConditions),
    ...(runs.some((run) => run.simulated && run.swept?.['simulated']) ? [simulatedNote] : []),
    ...showRepeats(runs),
    runTable(runs),
    ...overloadLines(runs),
    ...runNoise(runs),
    ...limitLines(limits),
  ];
  return wrapped(lines.join('\n'));
}

/** What `--summary` prints: the report's first sentence, one table, and any warnings. */
export function summaryText({ runs, limits }: BenchResult): string {
  const repeats = runs.at(-1)?.repeat;
  const notes = noteLines(runs, notesOfRun);
  const lines = [
    headlineOf(runs).text,
    summaryTable(runs),
    ...(repeats === undefined ? [] : [`medians of ${repeats} repeats; an outage or a verdict is the worst`]),
    ...overloadLines(runs),
    ...runNoise(runs),
    ...(runs.some(({ simulated }) => simulated) ? [simulatedNote] : []),
    ...(notes.length === 0 ? [] : ['notes:', ...notes]),
    ...limitLines(limits),
  ];
  return wrapped(lines.join('\n'));
}

function limitLines(limits: BenchResult['limits']): string[] {
  return limits.length === 0 ? [] : [`the limit, with no protocol at all:\n${limitTable(limits)}`];
}

/** Without those that a sweep varies, which name the rows. */
function sharedConditions(runs: readonly [RunResult, ...RunResult[]]): string {
  const [first] = runs;
  // The measured time differs a little from run to run.
  const measured = first.swept?.['duration'] === undefined ? { durationSeconds: first.durationSeconds } : {};
  const itemsOf = (run: RunResult): string[] =>
    showConditions({ ...run, ...measured }, showLoad(run, ...runs)).split(' · ');
  const others = groupedBy(runs, (run) =>
    JSON.stringify([run.swept, run.leaseReads, run.spareFollowers]),
  ).map(([run]) => itemsOf(run));
  return itemsOf(first)
    .filter((item) => others.every((items) => items.includes(item)))
    .join(' · ');
}
