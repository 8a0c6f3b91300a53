/** The results of simulated seeds as text for the terminal. */
import type { SimulationOptions, SimulationResult } from '@quorate/simulation';
import { variantOf } from '../../conditions/variants/variant.ts';
import { variantName } from '../../conditions/variants/variant-query.ts';
import { wrappedCommand } from '../../platform/lines.ts';
import type { SeedsResult } from './simulate-seeds.ts';

/** The results of all seeds of an algorithm, with a command for each failure that repeats it. */
export function describeSeeds(result: SeedsResult, firstSeed: number): string {
  const { algorithm, seeds, failures, faults, strikes, reads, staleReads, readsBehindSession } = result;
  const { orders } = result;
  const passed = seeds - failures.length;
  const levels = Object.entries(reads).map(([level, count]) => `${count} ${level}`);
  return [
    `${algorithm}: ${passed} of ${seeds} seeds passed (from seed ${firstSeed}), ` +
      `${result.virtualSeconds.toFixed(0)} s of virtual time in ${result.elapsedSeconds.toFixed(1)} s`,
    `  operations acknowledged: ${result.acknowledged}, at least ${result.acknowledgedLeast} a seed; ` +
      `outcome unknown: ${result.unknown}`,
    `  reads: ${levels.join(', ')}; stale, as they may be: ` +
      `${staleReads.session} session, ${staleReads.eventual} eventual, ` +
      `${readsBehindSession.eventual} of these behind their own session`,
    `  histories for which the search for an order gave up: ${result.historiesUnjudged}; their answers were compared ` +
      'with the order of application all the same',
    `  leader changes: ${result.leaderChanges}, at least ${result.leaderChangesLeast} a seed`,
    `  epochs: ${orders.made} changes, ${orders.swaps} of the algorithm, ${orders.joined} with a node that joined, ` +
      `${orders.left} with one that left, ${orders.flexible} with a quorum that is no majority`,
    `  members replaced: ${orders.readmitted}; removed nodes that joined again: ${orders.calledBack} with their disk, ` +
      `${orders.calledBackBlank} with a blank one; leadership transfers: ${orders.transferred}; damaged disks: ` +
      `${orders.rotted}, ${orders.refusedAsRotten} of them refused`,
    `  admin operations during another one: ${orders.together}; refused: ${orders.refused}, outcome unknown: ` +
      `${orders.unknown}; groups quiesced: ${orders.rests}; new processes: ${orders.processes}`,
    `  strikes: ${Object.entries(strikes)
      .map(([kind, count]) => `${count} ${kind}`)
      .join(', ')}`,
    `  faults: ${faultNames.map(([kind, name]) => `${faults[kind]} ${name}`).join(', ')}`,
    ...failures.flatMap((failure) => describeFailure(failure, result.asked)),
    ...describeShrunk(result),
  ].join('\n');
}

const faultNames: readonly (readonly [keyof SimulationResult['faults'], string])[] = [
  ['crashes', 'crashes'],
  ['writesLost', 'unsynced writes lost'],
  ['writesTorn', 'torn'],
  ['kills', 'kills'],
  ['restarts', 'restarts'],
  ['pauses', 'pauses'],
  ['staleTimers', 'stale timers'],
  ['driftingClocks', 'drifting clocks'],
  ['cut', 'messages lost to cut links'],
  ['dropped', 'dropped'],
  ['duplicated', 'duplicated'],
  ['reordered', 'reordered'],
];

export function describeFailure(
  { seed, nodes, violation }: SimulationResult,
  asked: SeedsResult['asked'],
): readonly string[] {
  return [
    `  seed ${seed} (${nodes} nodes) FAILED: ${violation ?? ''}`,
    '  repeat it:',
    repeatCommand({ ...asked, seed }),
  ];
}

function describeShrunk({ shrunk }: SeedsResult): readonly string[] {
  if (shrunk === undefined) return [];
  const { options, result, attempts } = shrunk;
  return [
    `  seed ${options.seed}, made small in ${attempts} runs (${result.nodes} nodes): ${result.violation ?? ''}`,
    '  repeat it:',
    repeatCommand(options),
  ];
}

/** The command that repeats exactly this simulation. */
function repeatCommand(options: SimulationOptions): string {
  const { algorithm, seed, operations, nodes, strikes, calm, leaderChanges, plantedBug } = options;
  const parts = [
    'quorate-bench sim --algorithm',
    algorithmWord(algorithm),
    `--seeds 1 --seed ${seed}`,
    ...(nodes === undefined ? [] : [`--nodes ${nodes}`]),
    ...(strikes === undefined ? [] : [`--strikes ${strikes.length === 0 ? 'none' : strikes.join(',')}`]),
    ...(calm === undefined || calm.length === 0 ? [] : [`--calm ${calm.join(',')}`]),
    ...(operations === undefined ? [] : [`--operations ${operations}`]),
    ...(leaderChanges === undefined ? [] : [`--leader-changes ${leaderChanges}`]),
    ...(plantedBug === undefined ? [] : [`--plant ${plantedBug}`]),
  ];
  return wrappedCommand(parts, '    ');
}

/** The value of `--algorithm`, quoted if its URL has characters that a shell would interpret. */
export function algorithmWord(source: string): string {
  const { base, settings } = variantOf(source);
  const text = variantName(base, settings);
  return /^[\w%+./:=@-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
