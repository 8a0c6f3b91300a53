/** Rates and percentiles over the last ten seconds. */
import { expect, test } from 'vitest';
import { Meter } from '../../src/client/meter.ts';

test('percentiles count each operation of a batch, and are at most a tenth too high', () => {
  const meter = new Meter(0);
  meter.record(100, 2, 980);
  meter.record(1_100, 40, 19);
  meter.record(1_200, 700, 1);
  const { latencyMs, ...counts } = meter.read(2_000);
  expect(counts).toEqual({ total: 1_000, totalMs: 3_420, perSecond: 500 });
  expect(latencyMs.max).toBe(700);
  for (const ratio of [latencyMs.p50 / 2, latencyMs.p99 / 40])
    expect(Math.abs(ratio - 1.05)).toBeLessThanOrEqual(0.05);
});

test('what is older than ten seconds counts only in the totals, however often it is read', () => {
  const meter = new Meter(5_000);
  for (let second = 0; second < 25; second++) meter.record(5_500 + 1_000 * second, second < 15 ? 90 : 3, 10);
  const steady = { total: 250, perSecond: 10, latencyMs: { p50: 3, p99: 3, max: 3 } };
  for (const _ of [1, 2]) expect(meter.read(30_000)).toMatchObject(steady);
  expect(meter.read(40_000)).toMatchObject({
    total: 250,
    perSecond: 0,
    latencyMs: { p50: 0, p99: 0, max: 0 },
  });
});
