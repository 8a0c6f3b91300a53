/** The conditions and the tables of a result of `run`, as text for the terminal. */

import type { BenchResult, RunResult } from '../../measurement/result.ts';
import { groupedBy } from '../../measurement/samples.ts';
import { simulatedNote } from '../../measurement/settings-text.ts';
import { wrapped } from '../../platform/lines.ts';
import { runNoise } from '../compare/noise.ts';
import { notesOfRun, showConditions, showLoad, showMachine, showRepeats } from '../figures.ts';
import { headlineOf } from '../report/headline.ts';
import { runsWithTimeouts, timeoutLines } from '../setup.ts';
import { sweepAnswer } from '../sweep-answer.ts';
import { overloadLines } from './overload-text.ts';
import { limitTable, noteLines, runTable, summaryTable, sweepTable } from './run-tables.ts';

export function resultText(result: BenchResult): string {
  const { machine, limits, seed } = result;
  const runs = runsWithTimeouts(result);
  const answer = sweepAnswer(runs);
  const timeouts = timeoutLines(runs);
  const isSeedSwept = runs.some(({ swept }) => swept?.['seed'] !== undefined);
  const lines = [
    isSeedSwept ? showMachine(machine) : `${showMachine(machine)}, seed ${seed}`,
    ...groupedBy(runs, ({ workload }) => String(workload)).map(sharedConditions),
    ...(runs.some((run) => run.simulated && run.swept?.['simulated']) ? [simulatedNote] : []),
    // Timeouts that all runs share are among the conditions.
    ...(timeouts.length > 1 ? timeouts : []),
    ...(answer === undefined ? [] : [sweepTable(answer)]),
    ...showRepeats(runs),
    runTable(runs),
    ...overloadLines(runs),
    ...runNoise(runs),
    ...limitLines(limits),
  ];
  return wrapped(lines.join('\n'));
}

/** What `--summary` prints: the report's first sentence, one table, the timeouts and any warnings. */
export function summaryText(result: BenchResult): string {
  const runs = runsWithTimeouts(result);
  const answer = sweepAnswer(runs);
  const repeats = runs.at(-1)?.repeat;
  const notes = noteLines(runs, notesOfRun);
  const lines = [
    headlineOf(runs).text,
    answer === undefined ? summaryTable(runs) : sweepTable(answer),
    ...(repeats === undefined || answer
      ? []
      : [`medians of ${repeats} repeats; an outage or a verdict is the worst`]),
    ...timeoutLines(runs),
    ...overloadLines(runs),
    ...runNoise(runs),
    ...(runs.some(({ simulated }) => simulated) ? [simulatedNote] : []),
    ...(notes.length === 0 ? [] : ['notes:', ...notes]),
    ...limitLines(result.limits),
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
