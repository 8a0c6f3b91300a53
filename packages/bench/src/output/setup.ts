/** What a reader needs to repeat a run. It stands in every output, since a chart or a table travels without its command. */

import type { BenchResult, RunResult } from '../measurement/result.ts';
import { groupedBy } from '../measurement/samples.ts';
import { showElection, showLinks, simulatedNote } from '../measurement/settings-text.ts';
import { showSwept } from '../runner/run/sweep.ts';

/** A result states the default timeouts once, and a run only those that differ. */
export function runsWithTimeouts({ runs, timeouts }: Pick<BenchResult, 'runs' | 'timeouts'>): RunResult[] {
  return runs.map((run) => ({ ...run, timeouts: run.timeouts ?? timeouts }));
}

export function seedOf(run: RunResult, seedOfResult: number): number | string {
  return run.simulated?.seed ?? run.swept?.['seed'] ?? seedOfResult;
}

/** One line if all runs have the same timeouts. Otherwise each line names the swept values that it is for. */
export function timeoutLines(runs: readonly RunResult[]): string[] {
  const groups = groupedBy(runs, ({ timeouts }) => (timeouts ? showElection(timeouts) : ''));
  return groups.flatMap((alike) => {
    const [{ timeouts }] = alike;
    if (timeouts === undefined) return [];
    const names = new Set(alike.map((run) => showSwept(run).join(', ')));
    const isNamed = groups.length > 1 && !names.has('') && !alike[0].swept?.['election-timeout'];
    return isNamed ? `${[...names].join('; ')}: ${showElection(timeouts)}` : showElection(timeouts);
  });
}

/** The nodes, links, timeouts and seeds of some runs, a line for each. */
export function setupLines(runs: readonly RunResult[], seedOfResult: number): string[] {
  const each = (show: (run: RunResult) => string | number): string[] => [
    ...new Set(runs.map((run) => String(show(run)))),
  ];
  const nodes = each((run) => run.nodes).join(' or ');
  const linksOf = (run: RunResult): string => showLinks(run).join(' · ') || 'links without a delay';
  return [
    `${nodes} ${nodes === '1' ? 'node' : 'nodes'}, ${showSeeds(each((run) => seedOf(run, seedOfResult)))}`,
    ...each((run) => (run.runningCluster ? 'running cluster' : linksOf(run))),
    ...timeoutLines(runs),
    ...(runs.some(({ simulated }) => simulated) ? [simulatedNote] : []),
  ];
}

function showSeeds(seeds: readonly string[]): string {
  if (seeds.length === 1) return `seed ${seeds[0]}`;
  const isRange = seeds.length > 2 && seeds.every((seed, at) => Number(seed) === Number(seeds[0]) + at);
  return `seeds ${isRange ? `${seeds[0]} to ${seeds.at(-1)}` : seeds.join(', ')}`;
}
