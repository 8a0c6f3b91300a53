import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '@quorate/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { latencyBar, medianBars } from '../../src/commands/study/papers/paper.ts';
import { summaryOf } from '../../src/measurement/distribution.ts';
import { LatencyHistogram } from '../../src/measurement/histogram.ts';
import { failedMs, latencyOf } from '../../src/measurement/latencies.ts';
import { openLoop } from '../../src/measurement/load/loops.ts';
import { LoadMeter } from '../../src/measurement/load-meter.ts';
import type { BenchResult, RunResult } from '../../src/measurement/result.ts';
import { showBarAndRange } from '../../src/output/charts/bar-chart.ts';
import { RunCharts } from '../../src/output/charts/run-charts.ts';
import { compareResults, isNoWorse } from '../../src/output/compare/comparison.ts';
import { runNoise } from '../../src/output/compare/noise.ts';
import { readResult } from '../../src/output/compare/read-result.ts';
import { comparisonCsv, runsCsv } from '../../src/output/csv.ts';
import { renderReport } from '../../src/output/report/page.ts';
import { comparisonText } from '../../src/output/terminal/comparison-text.ts';
import { resultText, summaryText } from '../../src/output/terminal/run-text.ts';
import { runMedians } from '../../src/runner/run/medians.ts';
import { sampleResult, sampleRun } from '../sample-result.ts';

/** Ten writes of 2 ms precede a fault. Of the hundred during it, some fail at once and the others take 50 ms. */
function runWith(failures: number, changes: Partial<RunResult> = {}): RunResult {
  const meter = new LoadMeter();
  meter.begin(0);
  for (let at = 0; at < 10; at++) meter.record('ok', 10 * at, 10 * at + 2);
  meter.endCalm(100);
  meter.beginPeriod(100);
  for (let at = 0; at < 100; at++) {
    const endedMs = 200 + 10 * at;
    if (at < failures) meter.record(at % 2 === 0 ? 'failed' : 'unknown', endedMs, endedMs);
    else meter.record('ok', endedMs - 50, endedMs);
  }
  const { calm, periods, ...load } = meter.end(1_200);
  expect.assert(calm !== undefined);
  const fault = { kind: 'slow-links', target: 'a', atMs: 100, healedAtMs: null, firstAckAfterMs: 0 };
  const faults = [{ ...fault, during: periods[0] }];
  const run = sampleRun({ ...load, beforeFaults: { ...calm, usualPauseMs: 2 }, faults, ...changes });
  return JSON.parse(JSON.stringify(run));
}

const repeats = (failures: readonly number[], algorithm = 'raft'): RunResult[] =>
  failures.map((count, at) => runWith(count, { repeat: at + 1, algorithm }));
const stored = (runs: RunResult[]) => ({ ...sampleResult({ runs }), file: 'result.json' });
const textOf = (page: string): string => page.replace(/<script.*/s, '').replaceAll(/(<[^>]*>|\s)+/g, ' ');

test('a percentile is that of sorting all operations, with the failed ones last', () => {
  const latencies = fc.array(fc.oneof(fc.integer({ min: 1, max: 1_000 }), fc.constant(failedMs)), {
    minLength: 1,
    maxLength: 200,
  });
  fc.assert(
    fc.property(latencies, fc.constantFrom(50, 90, 99, 100), (all, percentile) => {
      const histogram = new LatencyHistogram();
      for (const value of all) histogram.record(value / 1_000);
      const sorted = all.toSorted((one, other) => one - other || 0);
      const expected = sorted[Math.ceil((percentile * all.length) / 100) - 1] ?? Number.NaN;
      expect(histogram.percentileMs(percentile)).toBe(expected / 1_000);
    }),
  );
});

test('the JSON names the percentiles that fall among failed operations, in every part of a run', () => {
  const { latencyMs, writeLatencyMs, readLatencyMs, slices, timeline, faults, beforeFaults } = runWith(30);
  const summary = { p50: expect.closeTo(50, 1), p90: null, amongFailed: ['p90', 'p99', 'p999', 'max'] };
  expect([latencyMs, writeLatencyMs]).toMatchObject([summary, summary]);
  expect([timeline[0], faults[0]?.during]).toMatchObject(
    Array(2).fill({ p99Ms: null, amongFailed: ['p99Ms'] }),
  );
  expect(slices[2]).toMatchObject({ ok: 0, amongFailed: ['p50Ms', 'p99Ms'] });
  expect(beforeFaults).toMatchObject({ throughputPerSecond: 100, p99Ms: 2 });
  for (const figures of [readLatencyMs, slices[1], beforeFaults])
    expect(figures).not.toHaveProperty('amongFailed');
});

test.each([true, false])(
  'operations that were never sent count like the others (reads: %s)',
  async (isRead) => {
    const meter = new LoadMeter();
    meter.begin(0);
    let nowMs = 0;
    const clock = { ...systemClock, nowMs: () => nowMs, after: () => ({ cancel() {} }) };
    const ignore = (): void => {};
    const workload = {
      next: ignore,
      isRead: () => isRead,
      ask: async () => {},
      succeeded: ignore,
      failed: () => 'failed' as const,
    };
    const stop = new AbortController();
    const loop = openLoop({
      ratePerSecond: 100,
      outstandingMax: 1,
      workload,
      meter,
      clock,
      signal: stop.signal,
    });
    nowMs = 50;
    stop.abort();
    await loop;
    const { operations, readLatencyMs, writeLatencyMs, hasWrites } = meter.end(nowMs);
    expect({ operations, hasWrites }).toMatchObject({ operations: { ok: 1, failed: 5 }, hasWrites: !isRead });
    const medians = [readLatencyMs, writeLatencyMs].map((summary) => latencyOf(summary, 'p50'));
    expect(medians).toEqual(isRead ? [failedMs, null] : [null, failedMs]);
  },
);

test('the terminal, the report, the CSV and the charts say "failed", below a row for the time before', () => {
  const result = sampleResult({ runs: [runWith(90)] });
  expect(resultText(result)).toMatch(/raft .*│ failed │ failed │ failed │/);
  expect(resultText(result)).toMatch(
    /before the first fault.* 2\.00 │ +2\.00 │.*\n.*slow-links.*failed │ failed/,
  );
  expect(summaryText(result)).toMatch(/most\s+requests\s+failed\s+during\s+the\s+slowdown.*│ failed │/s);
  const report = textOf(renderReport(result));
  expect(report).toContain('before the first fault 64 100 2.00 2.00 0 raft slow-links 64 9 failed failed 90');
  expect(report).toContain('before the first fault – 0.00 s – usual pause 2.00 ms');
  expect(report).not.toMatch(/typical request|earlier version/);
  const [head = [], row = []] = runsCsv(result)
    .split('\r\n')
    .map((line) => line.split(','));
  const names = ['p50_ms', 'write_p99_ms', 'during_p50_ms', 'read_p50_ms', 'before_p50_ms'];
  expect(names.map((name) => row[head.indexOf(name)])).toEqual(['failed', 'failed', 'failed', '', '2']);
  const charts = new RunCharts(result.runs);
  for (const { y, lines } of [charts.latencyOverTime(result.runs), charts.latencyDistribution(result.runs)]) {
    expect(lines[0]?.points.map(([, ms]) => ms)).toContain(failedMs);
    expect(y.ticks.at(-1)?.label).toBe('failed');
    expect(y.placeOf(failedMs)).toSatisfy((place: number) => place > y.placeOf(50) && place < 1);
  }
});

test('a median of repeats, trials or seeds includes the failed ones', () => {
  const medianOf = (failures: number[]) => latencyOf(runMedians(repeats(failures))[0]?.latencyMs, 'p50');
  expect([medianOf([90, 0, 90]), medianOf([0, 0, 90])]).toEqual([failedMs, expect.closeTo(50, 1)]);
  expect(resultText(sampleResult({ runs: repeats([90, 0, 90]) }))).toMatch(/slow-links.*failed │ failed/);
  expect(summaryOf([1, 2, failedMs])).toMatchObject({ median: 2, amongFailed: ['p99', 'max', 'mean'] });
  const bars = medianBars([50, failedMs, failedMs].map((ms) => latencyBar('attack', 'raft', ms)));
  expect(bars.map(showBarAndRange)).toEqual(['failed (50.0 to failed)']);
});

test.each([
  [[0, 0], [90, 90], 'worse'],
  [[90, 90], [0, 0], 'better'],
  [[0, 0], [0, 90], 'maybe worse'],
  [[0], [90], 'maybe worse'],
  [[80, 80], [90, 90], 'both failed'],
])('with %j failures in the runs of A and %j in those of B, the median is "%s"', (inA, inB, change) => {
  const comparison = compareResults(stored(repeats(inA)), stored(repeats(inB)));
  expect(comparison.pairs[0]?.figures.find(({ figure }) => figure === 'p50Ms')).toMatchObject({ change });
  expect(isNoWorse(comparison)).toBe(change !== 'worse');
  expect(comparisonText(comparison)).toMatch(/p50 ms .*│ failed │/);
  expect(comparisonCsv(comparison)).toMatch(/p50Ms,.*,failed,/);
});

test('the statement on noise counts the runs in which a percentile failed', () => {
  const [statement] = runNoise([...repeats([0, 0]), ...repeats([90, 0], 'multi-paxos')]);
  expect(statement).toContain('p50 failed in 1 of 2 runs against 0 of 2');
});

test('a result of 0.7.0, whose percentiles left out failed operations, is shown and compared by its counts', () => {
  const file = join(import.meta.dirname, '../output/compare/stored-data/0.7.0/run.json');
  const old: BenchResult = JSON.parse(readFileSync(file, 'utf8'));
  expect(old.runs[0]?.latencyMs.p50).toBeLessThan(300);
  const report = textOf(renderReport(old));
  expect(report).toMatch(/most requests failed.*an earlier version left failed operations out.*( failed){5}/);
  const comparison = compareResults(readResult(file), readResult(file));
  expect(comparisonText(comparison)).toMatch(/p50 ms +│ failed │ failed │/);
  expect(comparison.caveats.join()).toContain('in A, an earlier version');
});
