import { expect, test } from 'vitest';
import { LoadMeter } from '../../src/measurement/load-meter.ts';
import { firstAckAfterMs } from '../../src/measurement/silences.ts';

/** A meter that begins at the clock's 1,000 ms; times of the test count from there. */
function begun(): { meter: LoadMeter; ok: (endedMs: number, latencyMs: number) => void } {
  const meter = new LoadMeter();
  meter.begin(1_000);
  return {
    meter,
    ok: (endedMs, latencyMs) => meter.record('ok', 1_000 + endedMs - latencyMs, 1_000 + endedMs),
  };
}

test('what ended before the beginning or after the end is not counted', () => {
  const meter = new LoadMeter();
  meter.record('ok', 0, 999);
  meter.begin(1_000);
  meter.record('ok', 990, 1_001);
  const load = meter.end(1_500);
  meter.record('ok', 1_499, 1_501);
  expect(load.operations).toEqual({ ok: 1, failed: 0, unknown: 0 });
  expect(load.latencyMs.max).toBe(11);
  expect(load.durationMs).toBe(500);
});

test('outcomes are counted apart, and what did not succeed ranks above the rest', () => {
  const { meter, ok } = begun();
  ok(10, 5);
  meter.record('failed', 1_000, 1_020);
  meter.record('unknown', 1_000, 1_030);
  const load = meter.end(1_100);
  expect(load.operations).toEqual({ ok: 1, failed: 1, unknown: 1 });
  expect(load.latencyPercentiles).toEqual([1, 10, 25].map((percentile) => ({ percentile, ms: 5 })));
  expect(load.latencyMs).toMatchObject({ p50: null, amongFailed: ['p50', 'p90', 'p99', 'p999', 'max'] });
});

test('slices of a tenth of a second and seconds hold what ended in them, the empty ones too', () => {
  const { meter, ok } = begun();
  ok(0, 1);
  ok(99.9, 1);
  ok(100, 2);
  ok(1_250, 4);
  const load = meter.end(4_250);
  expect(load.slices).toHaveLength(33);
  expect(load.slices.slice(0, 3).map(({ atMs, ok: count }) => [atMs, count])).toEqual([
    [0, 2],
    [100, 1],
    [200, 0],
  ]);
  expect(load.slices[12]).toEqual({ atMs: 1_200, ok: 1, p50Ms: 4, p99Ms: 4, writes: { p50Ms: 4, p99Ms: 4 } });
  expect(load.timeline.map(({ second, ok: count, p99Ms }) => [second, count, p99Ms])).toEqual([
    [0, 3, 2],
    [1, 1, 4],
    [2, 0, null],
    [3, 0, null],
  ]);
});

test('every acknowledged operation is in exactly one slice, one second and the whole', () => {
  const { meter, ok } = begun();
  for (let at = 0; at < 2_345; at += 0.7) ok(at, at % 13);
  const load = meter.end(3_345.6);
  const sum = (counts: readonly { ok: number }[]): number =>
    counts.reduce((total, { ok: n }) => total + n, 0);
  expect(load.operations.ok).toBe(Math.ceil(2_345 / 0.7));
  expect(sum(load.slices)).toBe(load.operations.ok);
  expect(sum(load.timeline)).toBe(load.operations.ok);
});

test('a run that ends on the edge of a slice has no empty one after it', () => {
  const { meter, ok } = begun();
  ok(50, 1);
  expect(meter.end(2_000).slices).toHaveLength(10);
});

test('gaps between acknowledgements are kept as silences, the last one open', () => {
  const { meter, ok } = begun();
  for (const at of [2, 4, 310, 313]) ok(at, 1);
  expect(meter.end(1_900).silences).toMatchObject([
    { fromMs: 4, toMs: 310 },
    { fromMs: 313, toMs: undefined },
  ]);
});

test('operations that began and ended together are each counted, between others and at the end', () => {
  const { meter, ok } = begun();
  for (const latencyMs of [5, 5, 5, 3, 5]) ok(50, latencyMs);
  meter.record('failed', 1_045, 1_050);
  for (const latencyMs of [5, 5]) ok(50, latencyMs);
  const load = meter.end(1_060);
  expect(load.operations).toEqual({ ok: 7, failed: 1, unknown: 0 });
  expect(load.slices).toMatchObject([{ ok: 7, p50Ms: 5 }]);
  expect(load.latencyMs).toMatchObject({ p50: 5, amongFailed: ['p90', 'p99', 'p999', 'max'] });
});

const cases = [
  { it: 'no silence at all', silences: [], answer: 0 },
  {
    it: 'one that begins as the last replies arrive',
    silences: [{ fromMs: 1_012, toMs: 1_290 }],
    answer: 290,
  },
  { it: 'one that had begun when the fault struck', silences: [{ fromMs: 990, toMs: 1_300 }], answer: 300 },
  { it: 'one that was over before', silences: [{ fromMs: 500, toMs: 999 }], answer: 0 },
  { it: 'one that begins long after the fault', silences: [{ fromMs: 1_100, toMs: 1_900 }], answer: 0 },
  { it: 'one that never ends', silences: [{ fromMs: 1_010, toMs: undefined }], answer: null },
  {
    it: 'the longest of those that it caused',
    silences: [
      { fromMs: 1_001, toMs: 1_025 },
      { fromMs: 1_030, toMs: 1_330 },
      { fromMs: 1_400, toMs: 1_930 },
    ],
    answer: 330,
  },
];

test.each(cases)('a fault at 1 s: $it', ({ silences, answer }) => {
  const ofQuickWrites = silences.map((one) => ({ ...one, newestSentMs: one.fromMs - 1, waitedMs: 0 }));
  expect(firstAckAfterMs(ofQuickWrites, { atMs: 1_000 })).toBe(answer);
});

test('neither lease reads nor writes that were in flight end an outage', () => {
  const { meter, ok } = begun();
  for (let atMs = 200; atMs < 900; atMs++) {
    if (atMs < 620) ok(atMs, 160);
    meter.record('ok', 1_000 + atMs, 1_000 + atMs, true);
  }
  ok(1_800, 200);
  expect(firstAckAfterMs(meter.end(3_000).silences, { atMs: 500 })).toBe(1_300);
});

test('without writes, the outage may begin as late as the end of the lease', () => {
  const { meter } = begun();
  for (let atMs = 1_000; atMs < 1_620; atMs++) meter.record('ok', atMs, atMs, true);
  meter.record('ok', 1_620, 1_900, true);
  expect(firstAckAfterMs(meter.end(1_900).silences, { atMs: 500 }, 150)).toBe(400);
});

test('reads and writes have separate latencies, also if they end together', () => {
  const { meter, ok } = begun();
  for (const isRead of [true, true, false]) meter.record('ok', 1_009, 1_010, isRead);
  for (const atMs of [50, 60]) ok(atMs, 40);
  const { readLatencyMs, writeLatencyMs } = meter.end(1_100);
  expect([readLatencyMs.max, Math.round(writeLatencyMs.p50 ?? 0)]).toEqual([1, 40]);
});
