/** The result of `actors`: its shape in `--json` (fields are added, never renamed), and its tables. */

import type { ResultContext } from '../../measurement/result.ts';
import { median } from '../../measurement/samples.ts';
import { wrapped } from '../../platform/lines.ts';
import { showCount, showMicroseconds } from '../../platform/numbers.ts';
import { type Column, figure, label, renderTable } from '../../platform/table.ts';
import type { Operation } from './operations.ts';

export interface ActorConditions {
  readonly clients: number;
  readonly rounds: number;
  /** Of one operation on one library in one round. */
  readonly durationMs: number;
}

export interface Round {
  /** Each is known to have arrived. */
  readonly operations: number;
  readonly perSecond: number;
}

interface Measured {
  readonly system: string;
  readonly rounds: readonly Round[];
}

interface Unsupported {
  readonly system: string;
  /** Why it has no such operation. */
  readonly unsupported: string;
}

export interface Figures extends Measured {
  /** The median of the rounds. */
  readonly throughputPerSecond: number;
  /** Its inverse: with one operation at a time, how long one takes. */
  readonly microsecondsPerOperation: number;
  /** Quorate's rate divided by this one: above 1, Quorate is faster. */
  readonly quorateRatio: number;
}

export type ActorRow = { readonly operation: string; readonly meaning: string } & (Figures | Unsupported);

/** The pools by the size of their tasks. */
export interface SizeRows {
  /** Each round has a new pool and a new calling thread. */
  readonly cold: readonly ActorRow[];
  readonly warm: readonly ActorRow[];
}

export interface ActorsResult extends ResultContext {
  /** `threads` is the size of each pool. */
  readonly conditions: ActorConditions & { readonly threads: number };
  readonly rows: readonly ActorRow[];
  readonly sizes: SizeRows;
}

/** @param outcomes Quorate's first */
export function rowsOfOperation(
  { name: operation, meaning }: Pick<Operation, 'name' | 'meaning'>,
  outcomes: readonly (Measured | Unsupported)[],
): ActorRow[] {
  const ours = medianRate(outcomes[0] as Measured);
  return outcomes.map((outcome) => {
    if ('unsupported' in outcome) return { operation, meaning, ...outcome };
    const rate = medianRate(outcome);
    const figures = {
      throughputPerSecond: rate,
      microsecondsPerOperation: 1e6 / rate,
      quorateRatio: ours / rate,
    };
    return { operation, meaning, ...outcome, ...figures };
  });
}

function sortedRates({ rounds }: Measured): number[] {
  return rounds.map(({ perSecond }) => perSecond).sort((a, b) => a - b);
}

const medianRate = (measured: Measured): number => median(sortedRates(measured));

const columns: readonly Column<Figures>[] = [
  figure('median\nok/s', ({ throughputPerSecond }) => showCount(throughputPerSecond)),
  figure('lowest\nok/s', (row) => showCount(sortedRates(row)[0] as number)),
  figure('highest\nok/s', (row) => showCount(sortedRates(row).at(-1) as number)),
  figure('µs\neach', ({ microsecondsPerOperation }) => showMicroseconds(microsecondsPerOperation)),
  figure('Quorate\n÷ this', ({ quorateRatio }) => quorateRatio.toFixed(2)),
];

/** A table for each operation, and below it who has no such operation. */
export function actorTables(rows: readonly ActorRow[]): string {
  const meanings = new Map(rows.map(({ operation, meaning }) => [operation, meaning]));
  const blocks = [...meanings].map(([operation, meaning]) => {
    const own = rows.filter((row) => row.operation === operation);
    const measured = own.flatMap((row) => ('unsupported' in row ? [] : row));
    return [
      `${operation}: ${meaning}`,
      renderTable<Figures>([label('system', ({ system }) => system)], columns, measured),
      ...own.flatMap((row) =>
        'unsupported' in row ? `${row.system} has no ${operation}: ${row.unsupported}.` : [],
      ),
    ].join('\n');
  });
  return wrapped(blocks.join('\n\n'));
}
