/** Compares loads with a baseline, in rounds in which each has one turn. */
import { median } from '../../../measurement/samples.ts';
import { type DurableConditions, warmUpRounds } from './measure-durable.ts';
import type { RatioRow } from './result.ts';

/** Runs one turn, and returns its rate per second. */
export type Load = (durationMs: number) => Promise<number>;
export type Ratio = Omit<RatioRow, 'name' | 'target'>;

/** Every other round has the reverse order. @returns the rates of each round after the warm-up */
export async function takeTurns<Name extends string>(
  loads: Readonly<Record<Name, Load>>,
  { rounds, durationMs }: Pick<DurableConditions, 'rounds' | 'durationMs'>,
  onProgress: (done: number) => void,
): Promise<Record<Name, number>[]> {
  const names = Object.keys(loads) as Name[];
  const measured: Record<Name, number>[] = [];
  for (let round = -Math.min(warmUpRounds, rounds); round < rounds; round++) {
    onProgress(Math.max(round, 0) / rounds);
    const rates = {} as Record<Name, number>;
    for (const name of round % 2 === 0 ? names : names.toReversed())
      rates[name] = await loads[name](durationMs);
    if (round >= 0) measured.push(rates);
  }
  return measured;
}

export function ratioOf<Name extends string>(
  rounds: readonly Record<NoInfer<Name> | 'baseline', number>[],
  name: Name,
): Ratio {
  const turns = rounds.map((rates) => ({ perSecond: rates[name], baselinePerSecond: rates.baseline }));
  return {
    perSecond: median(turns.map((turn) => turn.perSecond)),
    baselinePerSecond: median(turns.map((turn) => turn.baselinePerSecond)),
    ratio: median(turns.map((turn) => turn.perSecond / turn.baselinePerSecond)),
    turns,
  };
}
