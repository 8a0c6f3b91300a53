/** `quorate-bench sim --machines`: simulates seeds of members on several machines, and prints the results. */
import { eachOf, failureIn } from '@quorate/core/internal';
import type { MachinesResult } from '@quorate/simulation/internal';
import { algorithmName } from '../algorithm-names.ts';
import { withProgress } from '../progress.ts';
import { print, wrappedCommand } from '../terminal/lines.ts';
import { shellWord } from './seeds-report.ts';
import { type SeedsOptions, seedPool } from './simulate-seeds.ts';

export interface MachinesSeedsOptions extends Omit<SeedsOptions, 'shrinks' | 'simulation'> {
  readonly keepTrace: boolean;
}

/** @returns the results of all algorithms; only with `keepTrace` do they have a trace */
export async function simulateMachinesSeeds(
  options: MachinesSeedsOptions,
): Promise<readonly MachinesResult[]> {
  const { algorithms, firstSeed, threads, stopsAtFailure, keepTrace } = options;
  const seeds = Array.from({ length: options.seeds }, (_, at) => firstSeed + at);
  const pool = seedPool(threads);
  const all: MachinesResult[] = [];
  try {
    for (const algorithm of algorithms) {
      const results: MachinesResult[] = [];
      let isGivenUp = false;
      const outcomes = await withProgress(({ update, say }) =>
        eachOf(seeds, threads, async (seed) => {
          if (isGivenUp) return;
          const result: MachinesResult = await pool.run(
            { algorithm, seed, keepTrace },
            { name: 'runMachinesSeed' },
          );
          results.push(keepTrace ? result : { ...result, trace: '' });
          update(results.length / seeds.length, `${algorithmName(algorithm)}, seed ${seed}`);
          if (result.violation === undefined) return;
          isGivenUp = stopsAtFailure;
          say(describeFailure(result));
        }),
      );
      const failure = failureIn(outcomes);
      if (failure !== undefined) throw failure.reason;
      print(describeResults(algorithm, firstSeed, results));
      all.push(...results);
    }
    return all;
  } finally {
    await pool.destroy();
  }
}

function describeFailure({ algorithm, seed, violation }: MachinesResult): string {
  return [
    `${algorithmName(algorithm)}: seed ${seed} FAILED: ${violation}`,
    '  repeat it:',
    wrappedCommand(
      ['quorate-bench sim --machines --algorithm', shellWord(algorithm), `--seeds 1 --seed ${seed}`],
      '    ',
    ),
  ].join('\n');
}

function describeResults(algorithm: string, firstSeed: number, results: readonly MachinesResult[]): string {
  const passed = results.filter(({ violation }) => violation === undefined).length;
  const sum = (name: 'virtualMs' | 'acknowledged'): number =>
    results.reduce((total, one) => total + one[name], 0);
  return [
    `${algorithmName(algorithm)}: ${passed} of ${results.length} seeds passed (from seed ${firstSeed})`,
    `  ${sum('acknowledged')} commands acknowledged in ${(sum('virtualMs') / 1_000).toFixed(0)} s of virtual time`,
  ].join('\n');
}
