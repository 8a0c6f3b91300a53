/** The result of `actors --durable`: its shape in `--json` (fields are added, never renamed), and its tables. */
import { median } from '../../../measurement/samples.ts';
import type { Turn } from '../../../measurement/turn.ts';
import { clientsColumn } from '../../../output/terminal/run-tables.ts';
import { showCount, showMicroseconds } from '../../../platform/numbers.ts';
import { type Column, figure, label, renderTable } from '../../../platform/table.ts';

/** The medians of its turns, and of their ratios to the baseline's turn in the same round. */
export interface DurableRow extends Turn {
  readonly name: string;
  readonly clients: number;
  readonly rateRatio: number;
  readonly cpuRatio: number;
  readonly turns: readonly Turn[];
}

export interface DurableFigures {
  /** Actors against a hand-written state machine. */
  readonly overhead: readonly DurableRow[];
  /** Many actors against few. */
  readonly scale: readonly DurableRow[];
  readonly idleMs: number;
  /** Writes to the logs of all nodes during `idleMs`. */
  readonly idleSyncs: number;
}

interface Rates {
  readonly perSecond: number;
  readonly baselinePerSecond: number;
}

/** The medians of its turns, and of their ratios. */
export interface RatioRow extends Rates {
  readonly name: string;
  readonly ratio: number;
  /** The lowest ratio that the design accepts. */
  readonly target: number;
  readonly turns: readonly Rates[];
}

export interface EffectFigures {
  /** Of definitions without `version`. */
  readonly effects: readonly RatioRow[];
  /** What to install, if the rows for etcd are missing. */
  readonly etcdNeeds?: string;
}

/** @param sides the first is the baseline */
export function rowsOf(sides: readonly Pick<DurableRow, 'name' | 'turns'>[], clients: number): DurableRow[] {
  return sides.map(({ name, turns }) => {
    const ratioOf = (figure: keyof Turn): number =>
      median(turns.map((turn, round) => turn[figure] / (sides[0]?.turns[round] ?? turn)[figure]));
    return {
      name,
      clients,
      perSecond: median(turns.map(({ perSecond }) => perSecond)),
      cpuMicroseconds: median(turns.map(({ cpuMicroseconds }) => cpuMicroseconds)),
      rateRatio: ratioOf('perSecond'),
      cpuRatio: ratioOf('cpuMicroseconds'),
      turns,
    };
  });
}

const nameColumn: Column<DurableRow> = label('auctions', ({ name }) => name);
const columns: readonly Column<DurableRow>[] = [
  figure('calls/s', ({ perSecond }) => showCount(perSecond)),
  figure('rate\nratio', ({ rateRatio }) => rateRatio.toFixed(2)),
  figure('CPU\nµs/call', ({ cpuMicroseconds }) => showMicroseconds(cpuMicroseconds)),
  figure('CPU\nratio', ({ cpuRatio }) => cpuRatio.toFixed(2)),
];

export function durableTables({ overhead, scale, idleMs, idleSyncs }: DurableFigures): string {
  return [
    ...[overhead, scale].map((rows) => renderTable<DurableRow>([nameColumn, clientsColumn], columns, rows)),
    `writes to the logs in ${idleMs / 1_000} idle seconds, with timers due next week: ${idleSyncs}`,
  ].join('\n');
}

const ratioColumns: readonly Column<RatioRow>[] = [
  figure('per\nsecond', ({ perSecond }) => showCount(perSecond)),
  figure('baseline', ({ baselinePerSecond }) => showCount(baselinePerSecond)),
  figure('ratio', ({ ratio }) => ratio.toFixed(2)),
  figure('target', ({ target }) => target.toFixed(2)),
  figure('met', ({ ratio, target }) => (ratio >= target ? 'yes' : 'no')),
];

const baselines = `The baseline of calls is a definition with version. That of ping-pong hops is
calls at 1 in flight. A fan-out counts 10,000 messages and their replies,
against calls at 1,024. On etcd, three instances have 64 calls in flight each,
on 1,000 actors each or on the same one.`;

export function effectsTable({ effects, etcdNeeds }: EffectFigures): string {
  return [
    renderTable<RatioRow>([label('without version', ({ name }) => name)], ratioColumns, effects),
    baselines,
    ...(etcdNeeds === undefined ? [] : [`etcd was skipped. It needs:\n  ${etcdNeeds.replace('; ', '\n  ')}`]),
  ].join('\n');
}
