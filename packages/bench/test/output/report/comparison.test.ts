import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { RunResult } from '../../../src/measurement/result.ts';
import { RunCharts } from '../../../src/output/charts/run-charts.ts';
import { renderReport } from '../../../src/output/report/page.ts';
import { sampleResult, sampleRun } from '../../sample-result.ts';

const mainOf = (page: string): string => /<main>.*<\/main>/s.exec(page)?.[0] ?? '';
const reportOf = (...runs: RunResult[]): string => mainOf(renderReport(sampleResult({ runs })));
const plotsOf = (main: string): string[] =>
  [...main.matchAll(/class="plot" role="img" aria-label="([^"]*)"/g)].map(([, label = '']) => label);

test('all algorithms share the axes of each chart, and each has its own dashes and marker', () => {
  const names = ['raft', 'multi-paxos', 'mine'];
  const main = reportOf(
    ...[1, 64].flatMap((clients) => names.map((algorithm) => sampleRun({ algorithm, clients }))),
  );
  const underLoad = ['Throughput over time', 'Latency over time', 'Latency distribution'];
  const titles = ['Latency against load, p50', 'Latency against load, p99', ...underLoad, ...underLoad];
  expect(plotsOf(main)).toEqual(titles.map((title) => `${title}: raft; multi-paxos; mine`));
  for (const look of [/stroke-dasharray="[^"]*"/g, /<path d="[^"]*"/g])
    expect(new Set(main.match(look)).size).toBe(3);
});

test('runs under different conditions do not share axes, but different rates do', () => {
  const swept = (option: string) =>
    [100, 200].map((value) =>
      sampleRun({ swept: { [option]: String(value) }, ratePerSecond: option === 'rate' ? value : null }),
    );
  expect(plotsOf(reportOf(...swept('keys')))).toEqual([
    'Outage: raft',
    'Throughput: raft',
    ...Array(2).fill('Latency distribution: raft'),
  ]);
  expect(plotsOf(reportOf(...swept('rate')))).toContain('Latency against load, p50: raft');
});

test('a chart has the medians of the repeats, in the order of their loads', () => {
  const runs = [64, 1].flatMap((clients) =>
    [1, 9, 2].map((factor, at) =>
      sampleRun({
        clients,
        repeat: at + 1,
        throughputPerSecond: clients * factor,
        latencyMs: { ...sampleRun().latencyMs, p50: factor },
      }),
    ),
  );
  const charts = new RunCharts(runs);
  expect(charts.latencyAgainstLoad(runs, 'p50').lines[0]?.points.join(' ')).toBe('2,2 128,2');
  expect(charts.latencyDistribution(runs).lines[0]?.points.join(' ')).toBe(
    '50,2 90,2 99,7.125 99.9,290 99.99,Infinity',
  );
  expect(charts.throughputOverTime(runs).lines[0]?.points.slice(9, 11).join(' ')).toBe('0.95,36000 1.05,0');
});

test('the report explains only what its runs contain', () => {
  const cost = { operations: 9, messages: 0.00421, bytes: 300, syncs: 3 };
  const all = { cost, ratePerSecond: 5, linkDelayMs: 5, acceptQuorum: 2, workload: 'lock', repeat: 1 };
  const plain = reportOf(sampleRun({ faults: [], operations: { ok: 1, failed: 0, unknown: 0 } }));
  const full = reportOf(sampleRun(all));
  const topics = [
    'pale band',
    'Unknown',
    'With a rate',
    'Locks are',
    'delay<',
    'accept quorum<',
    'repeats',
    '0.00421',
  ];
  expect(topics.filter((topic) => plain.includes(topic))).toEqual([]);
  expect(topics.filter((topic) => !full.includes(topic))).toEqual([]);
  expect(full).not.toMatch(/A bank|A history is/);
});

test('a result of commit 8056aac gets the charts, and so does a run that acknowledged nothing', () => {
  const stored = readFileSync(new URL('../compare/stored-data/8056aac/run.json', import.meta.url), 'utf8');
  const latencyMs = { p50: null, p90: null, p99: null, p999: null, max: null };
  const idle = { latencyMs, throughputPerSecond: 0, slices: [], latencyPercentiles: [] };
  const empty = reportOf(sampleRun(idle), sampleRun({ ...idle, algorithm: 'mine', clients: 1 }));
  const old = mainOf(renderReport(JSON.parse(stored)));
  expect(plotsOf(old)).toContain('Latency distribution: raft; multi-paxos');
  expect(old + empty).not.toMatch(/NaN|undefined|Infinity/);
});
