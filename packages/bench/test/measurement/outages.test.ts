import { expect, test } from 'vitest';
import { LoadMeter } from '../../src/measurement/load-meter.ts';
import { observedOutages, withOutages } from '../../src/measurement/outages.ts';
import { compareResults, longestGapMs } from '../../src/output/compare/comparison.ts';
import { runsCsv } from '../../src/output/csv.ts';
import { renderReport } from '../../src/output/report/page.ts';
import { resultText, summaryText } from '../../src/output/terminal/run-text.ts';
import { sampleResult, sampleRun } from '../sample-result.ts';

/** One client writes for 3 s. `slow` holds the latencies that differ from `usualMs`, by the time of sending. */
function written(usualMs: number, slow: Record<number, number> = {}, queuedMs = 0): LoadMeter {
  const meter = new LoadMeter();
  meter.begin(0);
  for (let sentMs = 0; sentMs < 3_000; sentMs += slow[sentMs] ?? usualMs)
    meter.record('ok', sentMs - queuedMs, sentMs + (slow[sentMs] ?? usualMs), false, sentMs);
  return meter;
}

function faultsOf(meter: LoadMeter, moments = [1_001]) {
  const struck = moments.map((atMs) => ({ kind: 'chained', target: 'a', atMs, healedAtMs: atMs + 500 }));
  return withOutages(struck, meter.end(3_500));
}

test('the time of two ordinary writes is no outage', () => {
  expect(faultsOf(written(20))).toMatchObject([{ firstAckAfterMs: 39, outages: [] }]);
});

test('a short gap counts right after the fault, also beside a longer one before it, but not later', () => {
  const [fault] = faultsOf(written(2, { 500: 40, 1000: 30, 2000: 30 }));
  expect(fault?.outages).toEqual([{ atMs: 1_001, durationMs: 29 }]);
});

test('a long queue in the client does not hide an outage', () => {
  expect(faultsOf(written(20, { 1500: 200 }, 900))[0]?.outages).toEqual([{ atMs: 1_500, durationMs: 200 }]);
});

test.each([500, 8_000])('a slowdown of %i ms is judged against the time before it', (lastsMs) => {
  const meter = new LoadMeter();
  meter.begin(0);
  // An open loop at a low rate pauses for longer than a write takes. The fault delays each write to 150 ms.
  for (let sentMs = 0; sentMs < 400; sentMs += 100) meter.record('ok', sentMs, sentMs + 2);
  meter.endCalm(399);
  for (let sentMs = 400; sentMs < 400 + lastsMs; sentMs += 20) meter.record('ok', sentMs - 60, sentMs + 90);
  const struck = [{ kind: 'slow-links', target: 'a', atMs: 310, healedAtMs: null }];
  expect(withOutages(struck, meter.end(490 + lastsMs))[0]?.outages).toEqual([{ atMs: 310, durationMs: 180 }]);
});

test('a stall of a running cluster is an outage even if most operations have waited in it', () => {
  const meter = new LoadMeter();
  meter.begin(0);
  for (let dueMs = 0; dueMs < 10_000; dueMs += 10)
    meter.record('ok', dueMs, dueMs < 2_000 ? dueMs + 2 : 10_000);
  expect(observedOutages(meter.end(10_000))).toMatchObject([{ atMs: 1_992, healedAtMs: 10_000 }]);
});

test('a slow first second of a running cluster does not hide an outage', () => {
  const meter = written(10, { 0: 500, 500: 400, 1500: 600 });
  expect(observedOutages(meter.end(3_000))).toContainEqual(expect.objectContaining({ atMs: 1_500 }));
});

test('a gap that begins just before the next fault belongs to that fault only', () => {
  const faults = faultsOf(written(20, { 1500: 200, 2000: 400 }), [1_001, 2_001]);
  expect(faults.map(({ outages }) => outages)).toEqual([
    [{ atMs: 1_500, durationMs: 200 }],
    [{ atMs: 2_001, durationMs: 419 }],
  ]);
});

test.each([
  ['unknown', null],
  ['ok', 500],
] as const)('if a slow last read is %s, the duration of the last outage is %s', (outcome, durationMs) => {
  const meter = written(20);
  meter.record(outcome, 3_000, 3_500, true);
  expect(faultsOf(meter)[0]?.outages).toEqual([{ atMs: 3_000, durationMs }]);
});

test('every output reports an outage that begins when the fault heals', () => {
  const run = sampleRun({ faults: faultsOf(written(20, { 1500: 220 })) });
  const result = sampleResult({ runs: [run] });
  expect(resultText(result)).toContain('chained a at 1.0 s: 220 ms from 1.5 s');
  expect(summaryText(result)).toContain('220 ms │');
  expect(renderReport(result).replaceAll(/<\/?span[^>]*>/g, '')).toMatch(
    /within 220\sms of each interruption/,
  );
  expect(runsCsv(result)).toContain(',220,');
  expect(longestGapMs(run)).toBe(220);
});

test('a comparison warns if only one side has recorded later outages', () => {
  const old = { ...sampleResult({ runs: [sampleRun()] }), file: 'old.json' };
  const runs = old.runs.map((run) => ({
    ...run,
    faults: run.faults.map((one) => ({ ...one, outages: [] })),
  }));
  expect(compareResults(old, { ...old, runs }).caveats.join()).toContain('A counts only the first gap');
  expect(compareResults(old, old).caveats.join()).not.toContain('first gap');
});
