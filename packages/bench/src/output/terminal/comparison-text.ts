/** A comparison as text for the terminal. */

import { printable } from '@quorate/core';
import { latencyOf } from '../../measurement/latencies.ts';
import { wrapped } from '../../platform/lines.ts';
import { absent, showCost, showCount, showMicroseconds, showMs } from '../../platform/numbers.ts';
import { type Column, figure, label, renderTable } from '../../platform/table.ts';
import type { Change, ComparedFigure, ComparedPair, Comparison } from '../compare/comparison.ts';
import { showMachine } from '../figures.ts';

export const figureNames: Readonly<Record<ComparedFigure['figure'], string>> = {
  throughputPerSecond: 'ok/s',
  p50Ms: 'p50 ms',
  p90Ms: 'p90 ms',
  p99Ms: 'p99 ms',
  p999Ms: 'p99.9 ms',
  writeP50Ms: 'write p50 ms',
  readP50Ms: 'read p50 ms',
  cpuMicrosecondsPerOperation: 'CPU µs/op',
  gapMs: 'gap ms',
  messagesPerOperation: 'messages/op',
  bytesPerOperation: 'bytes/op',
  syncsPerOperation: 'syncs/op',
};

const nameColumn: Column<ComparedFigure> = label('figure', ({ figure }) => figureNames[figure]);

const columns: readonly Column<ComparedFigure>[] = [
  figure('A', (row) => showFigure(row, 'a')),
  figure('B', (row) => showFigure(row, 'b')),
  figure('change\n%', ({ ratio }) => (ratio === null ? absent : showChange(ratio))),
  figure('95 % interval\nof the change', ({ interval }) => interval?.map(showChange).join(' to ') ?? absent),
  label('B is', ({ change }) => change),
];

export function comparisonText(comparison: Comparison): string {
  const { a, b, method, pairs, onlyInA, onlyInB, caveats, failures } = comparison;
  const sources = Object.entries({ A: a, B: b }).flatMap(([side, { file, commit, machine }]) => [
    `${side}: ${file}, commit ${commit ?? 'not known'}`,
    `  ${showMachine(machine)}`,
  ]);
  const isTested = pairs.some(({ figures }) => figures.some(({ p }) => p !== null));
  const lines = [
    ...sources,
    ...pairs.flatMap(pairLines),
    ...listed('without a partner, only in A:', onlyInA),
    ...listed('without a partner, only in B:', onlyInB),
    ...listed('read with care:', caveats),
    ...listed('failed in B:', failures),
    `method: ${method}${isTested ? '; A and B are geometric means' : ''}`,
    summaryOf(pairs),
  ];
  // Names come from files, and a line feed in one must not begin a line of its own.
  return wrapped(lines.map(printable).join('\n'));
}

function pairLines({ name, a, b, figures }: ComparedPair): string[] {
  return [
    `${name}: ${a.runs} ${a.runs === 1 ? 'run' : 'runs'} in A, ${b.runs} in B`,
    ...renderTable([nameColumn], columns, figures).split('\n'),
  ];
}

function listed(heading: string, items: readonly string[]): string[] {
  return items.length === 0 ? [] : [heading, ...items.map((item) => `  ${item}`)];
}

function summaryOf(pairs: readonly ComparedPair[]): string {
  const changes = pairs.flatMap(({ figures }) => figures.map(({ change }) => change));
  const counted = (...kinds: readonly Change[]): number =>
    changes.filter((one) => kinds.includes(one)).length;
  const counts = Object.entries({
    worse: counted('worse'),
    better: counted('better'),
    higher: counted('higher'),
    lower: counted('lower'),
    'within noise': counted('within noise'),
    'cannot be judged': counted('maybe better', 'maybe worse', 'too few runs', 'both failed', 'no data'),
  }).flatMap(([words, count]) => (count === 0 ? [] : `${count} ${words}`));
  return `of ${changes.length} figures: ${counts.join(', ')}`;
}

export function showFigure(compared: ComparedFigure, side: 'a' | 'b'): string {
  const { figure } = compared;
  const value = latencyOf(compared, side);
  if (value === null) return absent;
  if (figure === 'throughputPerSecond') return showCount(value);
  if (figure === 'cpuMicrosecondsPerOperation') return showMicroseconds(value);
  return figure.endsWith('PerOperation') ? showCost(value) : showMs(value);
}

/** In percent; from elevenfold as a factor, which stays short. */
export function showChange(ratio: number): string {
  if (ratio >= 11) return ratio < 1_000 ? `×${ratio.toFixed(0)}` : '>×999';
  const percent = Math.abs(ratio - 1) * 100;
  return `${ratio < 1 ? '-' : '+'}${percent.toFixed(percent < 10 ? 1 : 0)}`;
}
