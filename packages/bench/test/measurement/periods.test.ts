import { expect, test } from 'vitest';
import { LoadMeter } from '../../src/measurement/load-meter.ts';
import { falseElectionsOf, withOutages } from '../../src/measurement/outages.ts';
import type { FaultRecord, RunResult } from '../../src/measurement/result.ts';
import { latencyBreakdowns } from '../../src/output/breakdowns.ts';
import { chartSets } from '../../src/output/charts/chart-sets.ts';
import { runsCsv } from '../../src/output/csv.ts';
import { headlineOf } from '../../src/output/report/headline.ts';
import { sampleResult, sampleRun } from '../sample-result.ts';

/** A meter after 100 ms in which reads took 1 ms and writes 2 ms. */
function afterCalm(): LoadMeter {
  const meter = new LoadMeter();
  meter.begin(0);
  for (let atMs = 0; atMs < 100; atMs += 10) {
    meter.record('ok', atMs, atMs + 1, true);
    meter.record('ok', atMs, atMs + 2);
  }
  meter.endCalm(100);
  return meter;
}

/** One kind takes 200 ms during the fault. The other is slightly more frequent, so the median of the mix hides that. */
function slowRun(slow: 'read' | 'write'): RunResult {
  const meter = afterCalm();
  meter.beginBand(100);
  meter.beginPeriod(100);
  for (let atMs = 300; atMs <= 400; atMs += 10) {
    if (atMs < 400) meter.record('ok', atMs - 200, atMs, slow === 'read');
    meter.record('ok', atMs, atMs + 1, slow === 'write');
  }
  const { calm, periods, bands, ...load } = meter.end(500);
  expect.assert(calm !== undefined);
  const fault = { kind: 'slow-disk', target: 'a', atMs: 100, healedAtMs: null, firstAckAfterMs: 0 };
  const faults = [{ ...fault, during: periods[0], affected: bands[0] }];
  const clientsAt = [
    { ...load, at: 'a', beforeFaults: calm, duringFaults: periods, affectedByFaults: bands },
  ];
  return sampleRun({ ...load, beforeFaults: { ...calm, usualPauseMs: 2 }, faults, clientsAt });
}

test.each(['write', 'read'] as const)('every output shows a fault that slows down only a %s', (slow) => {
  const run = slowRun(slow);
  expect(run.faults[0]?.during?.p50Ms).toBe(1);
  expect(headlineOf([run]).text).toContain(`a typical ${slow} took 200 ms`);
  const tables = latencyBreakdowns([run]);
  expect(tables.map(({ heads, rows }) => rows.at(-1)?.cells[heads.indexOf(`${slow} p99 ms`)])).toEqual(
    Array(3).fill('200'),
  );
  const [head = [], row = []] = runsCsv(sampleResult({ runs: [run] }))
    .split('\r\n')
    .map((line) => line.split(','));
  expect(Object.fromEntries(head.map((name, at) => [name, row[at]]))).toMatchObject({
    during_p50_ms: '1',
    [`during_${slow}_p50_ms`]: '200',
    [`affected_${slow}_p50_ms`]: '200',
    [`clients_${slow}_p99_ms`]: '200',
    before_write_p50_ms: '2',
    before_read_p50_ms: '1',
    affected_stalled: '10',
  });
  const chart = chartSets([run])[0]?.loads[0]?.overTime.find(({ title }) => title.endsWith(`${slow}s`));
  expect(chart?.lines[0]?.points).toContainEqual([0.3, 200]);
});

test('the tables name the region of each client', () => {
  const [, ...ofClients] = latencyBreakdowns([{ ...slowRun('write'), regions: ['eu', 'us', 'us'] }]);
  expect(ofClients.map(({ rows }) => rows.at(-1)?.part)).toEqual(['a in eu', 'a in eu, slow-disk']);
});

test('the tables name the regions of the leaders, and how often each has won', () => {
  const ledBy = (...winners: string[]) =>
    latencyBreakdowns(
      winners.map((winner, at) => ({
        ...slowRun('write'),
        regions: ['eu', 'us', 'asia'],
        leaders: ['a', winner],
        repeat: at + 1,
      })),
    )[1]?.rows[0]?.leaders;
  expect(ledBy('b')).toBe('eu, then us');
  expect(ledBy('b', 'c', 'b')).toBe('eu, then us (2 of 3 runs); eu, then asia (1 of 3 runs)');
});

test('the band of a fault has the operations that were in flight when it struck, and counts the stalled ones', () => {
  const meter = afterCalm();
  meter.record('ok', 99, 100);
  const band = meter.beginBand(100);
  meter.beginPeriod(101);
  for (const isRead of [true, false, false]) meter.record('ok', 99, 400, isRead);
  meter.record('unknown', 99, 450);
  for (let atMs = 450; atMs < 500; atMs += 1) meter.record('ok', atMs, atMs + 1);
  band.end(500);
  meter.record('ok', 500, 900);
  const { bands, periods } = meter.end(1_000);
  expect(bands).toMatchObject([
    { operations: { ok: 53, unknown: 1 }, stalled: 4, longestWaitMs: 351, reads: { p50Ms: 301 } },
  ]);
  expect(periods[0]?.operations).toEqual({ ok: 51, failed: 0, unknown: 0 });
});

test('operations that were never sent are not taken for writes in a load of reads', () => {
  const meter = new LoadMeter();
  meter.begin(0);
  meter.beginBand(0);
  meter.record('ok', 0, 1, true);
  meter.record('failed', 1, 50, undefined, Number.POSITIVE_INFINITY);
  const { bands, slices } = meter.end(60);
  expect([...bands, ...slices].map(({ reads, writes }) => [reads?.amongFailed, writes])).toEqual(
    Array(2).fill([['p99Ms'], undefined]),
  );
  expect(bands[0]?.stalled).toBeNull();
});

test.each([
  ['leader-kill', [{ atMs: 1_001, durationMs: 235 }]],
  ['follower-kill', []],
])('on a busy machine, whose writes take 200 ms, %s has the outages %j', (kind, outages) => {
  const meter = new LoadMeter();
  meter.begin(0);
  for (let sentMs = 0; sentMs < 1_000; sentMs += 200) meter.record('ok', sentMs, sentMs + 200);
  meter.record('ok', 1_002, 1_236);
  const [fault] = withOutages([{ kind, target: 'a', atMs: 1_001, healedAtMs: null }], meter.end(1_236));
  expect(fault?.outages).toEqual(outages);
});

test('an election is false unless a fault lasts, or the service has yet to recover from it', () => {
  const fault: FaultRecord = {
    kind: 'leader-kill',
    target: 'a',
    atMs: 1_000,
    healedAtMs: 1_500,
    firstAckAfterMs: 200,
  };
  const isFalse = (changes: Partial<FaultRecord>) =>
    [900, 1_200, 1_900, 2_500].map((atMs) => falseElectionsOf([atMs], [{ ...fault, ...changes }]));
  expect(isFalse({})).toEqual([1, 0, 1, 1]);
  expect(isFalse({ firstAckAfterMs: 950 })).toEqual([1, 0, 0, 1]);
  expect(isFalse({ firstAckAfterMs: null })).toEqual([1, 0, 0, 0]);
});
