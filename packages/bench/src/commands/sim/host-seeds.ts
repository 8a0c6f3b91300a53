/** `quorate-bench sim --machines` and `--lifecycle`: simulates seeds on the real hosts, and prints the results. */

import { failureIn, mapSettled } from '@quorate/core/internal';
import type { MachinesResult } from '@quorate/simulation/internal';
import { engineNames } from '@quorate/storage/stores/engines';
import { algorithmName } from '../../conditions/algorithm-names.ts';
import { print, wrappedCommand } from '../../platform/lines.ts';
import { withProgress } from '../../platform/progress.ts';
import type { LifecycleResult } from './lifecycle/simulate-lifecycle.ts';
import { algorithmWord } from './seeds-report.ts';
import { type SeedsOptions, seedPool } from './simulate-seeds.ts';

export interface HostSeedsOptions extends Omit<SeedsOptions, 'shrinks' | 'simulation'> {
  readonly keepTrace: boolean;
}

interface Series<Result> {
  readonly label: string;
  /** A function of `seed-task.ts`. */
  readonly task: string;
  readonly algorithm?: string;
  /** The flags that select this series. */
  readonly flags: readonly string[];
  readonly storyOf?: (result: Result) => readonly string[];
}

export async function simulateMachinesSeeds(options: HostSeedsOptions): Promise<readonly MachinesResult[]> {
  const all: (readonly MachinesResult[])[] = [];
  for (const algorithm of options.algorithms) {
    const flags = ['--machines --algorithm', algorithmWord(algorithm)];
    all.push(
      await simulateSeries(options, {
        label: algorithmName(algorithm),
        task: 'runMachinesSeed',
        algorithm,
        flags,
      }),
    );
  }
  return all.flat();
}

/** Without any `algorithms`, each seed chooses its own. */
export async function simulateLifecycleSeeds(options: HostSeedsOptions): Promise<readonly MachinesResult[]> {
  const series: Series<LifecycleResult> = {
    label: 'lifecycle',
    task: 'simulateLifecycle',
    flags: ['--lifecycle'],
    storyOf: ({ seed, way, plan, algorithm, story }) => [
      `seed ${seed} (${[...new Set([way, algorithmName(algorithm)])].join(', ')}):`,
      `plan: ${JSON.stringify(plan)}`,
      ...story,
    ],
  };
  if (options.algorithms.length === 0) return simulateSeries(options, series);
  const all: MachinesResult[] = [];
  for (const algorithm of options.algorithms) {
    const label = `lifecycle, ${algorithmName(algorithm)}`;
    const flags = ['--lifecycle --algorithm', algorithmWord(algorithm)];
    const results = await simulateSeries(options, { ...series, label, algorithm, flags });
    for (const [store, name] of Object.entries(engineNames)) {
      const count = results.filter(({ way }) => way === store).length;
      if (count > 0) print(`  ${count} of the seeds ran on ${name}, which does not use the algorithm`);
    }
    all.push(...results);
  }
  return all;
}

/** @returns the results, which have a trace only with `keepTrace` */
async function simulateSeries<Result extends MachinesResult>(
  options: HostSeedsOptions,
  { label, task, algorithm, flags, storyOf = () => [] }: Series<Result>,
): Promise<readonly Result[]> {
  const { firstSeed, threads, stopsAtFailure, keepTrace } = options;
  const seeds = Array.from({ length: options.seeds }, (_, at) => firstSeed + at);
  const pool = seedPool(threads);
  const results: Result[] = [];
  let isGivenUp = false;
  const outcomes = await withProgress(({ update, say }) =>
    mapSettled(seeds, threads, async (seed) => {
      if (isGivenUp) return;
      const result: Result = await pool.run({ algorithm, seed, keepTrace }, { name: task });
      results.push(keepTrace ? result : { ...result, trace: '' });
      update(results.length / seeds.length, `${label}, seed ${seed}`);
      if (result.violation === undefined) return;
      isGivenUp = stopsAtFailure;
      const command = wrappedCommand(['quorate-bench sim', ...flags, `--seeds 1 --seed ${seed}`], '    ');
      say(
        [
          ...storyOf(result),
          `${label}: seed ${seed} FAILED: ${result.violation}`,
          '  repeat it:',
          command,
        ].join('\n'),
      );
    }),
  ).finally(() => pool.destroy());
  const failure = failureIn(outcomes);
  if (failure !== undefined) throw failure.reason;
  print(describeResults(label, firstSeed, results));
  return results;
}

function describeResults(label: string, firstSeed: number, results: readonly MachinesResult[]): string {
  const passed = results.filter(({ violation }) => violation === undefined).length;
  const sum = (name: 'virtualMs' | 'acknowledged'): number =>
    results.reduce((total, one) => total + one[name], 0);
  return [
    `${label}: ${passed} of ${results.length} seeds passed (from seed ${firstSeed})`,
    `  ${sum('acknowledged')} commands acknowledged in ${(sum('virtualMs') / 1_000).toFixed(0)} s of virtual time`,
  ].join('\n');
}
