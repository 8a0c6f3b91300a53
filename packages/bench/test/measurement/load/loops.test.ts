import { describe, expect, test } from 'vitest';
import { closedLoop, openLoop, turnClock } from '../../../src/measurement/load/loops.ts';
import type { Outcome, Workload } from '../../../src/measurement/load/workload.ts';
import { LoadMeter } from '../../../src/measurement/load-meter.ts';
import { ManualClock, settled } from '../../manual-clock.ts';

/** A service whose every operation takes `tookMs`, and what a test wants to know of it. */
function service(clock: ManualClock, tookMs: (operation: number) => number, outcome: Outcome = 'ok') {
  const seen = { processes: [] as number[], startedMs: [] as number[], outstanding: 0, outstandingMax: 0 };
  const ask = (): Promise<unknown> => {
    seen.startedMs.push(clock.nowMs());
    seen.outstanding += 1;
    seen.outstandingMax = Math.max(seen.outstandingMax, seen.outstanding);
    return new Promise((resolve, reject) => {
      clock.after(tookMs(seen.processes.length - 1), () => {
        seen.outstanding -= 1;
        if (outcome === 'ok') resolve(undefined);
        else reject(new Error(outcome));
      });
    });
  };
  const workload: Workload<unknown> = {
    next: (process) => seen.processes.push(process),
    ask,
    succeeded: () => {},
    failed: () => (outcome === 'unknown' ? 'unknown' : 'failed'),
  };
  return { workload, seen };
}

function meterFrom(clock: ManualClock): LoadMeter {
  const meter = new LoadMeter();
  meter.begin(clock.nowMs());
  return meter;
}

describe('a closed loop', () => {
  test('keeps as many operations outstanding as it has clients, and ends when they have ended', async () => {
    const clock = new ManualClock();
    const meter = meterFrom(clock);
    const controller = new AbortController();
    const { workload, seen } = service(clock, () => 10);
    let hasEnded = false;
    const load = closedLoop({ clients: 3, workload, meter, clock, signal: controller.signal });
    void load.then(() => (hasEnded = true));
    await clock.advanceTo(95);
    expect(seen.outstanding).toBe(3);
    controller.abort();
    await settled();
    expect(hasEnded).toBe(false);
    await clock.advanceTo(100);
    expect(hasEnded).toBe(true);
    const { operations, latencyMs } = meter.end(100);
    expect(operations.ok).toBe(30);
    expect(latencyMs).toMatchObject({ p50: 10, max: 10 });
    expect(seen.outstandingMax).toBe(3);
    expect(new Set(seen.processes)).toEqual(new Set([0, 1, 2]));
  });

  test('gives a client a new process after an unknown outcome, and never the old one again', async () => {
    const clock = new ManualClock();
    const controller = new AbortController();
    const { workload, seen } = service(clock, () => 10, 'unknown');
    const load = closedLoop({
      clients: 2,
      workload,
      meter: meterFrom(clock),
      clock,
      signal: controller.signal,
    });
    await clock.advanceTo(100);
    controller.abort();
    await clock.advanceTo(200);
    await load;
    expect(seen.processes.length).toBeGreaterThan(8);
    expect(new Set(seen.processes).size).toBe(seen.processes.length);
  });

  test('pauses after a refusal instead of spinning', async () => {
    const clock = new ManualClock();
    const meter = meterFrom(clock);
    const controller = new AbortController();
    let calls = 0;
    const ask = async (): Promise<never> => {
      calls += 1;
      // A loop that spins would never let the test end by itself.
      if (calls > 1_000) controller.abort();
      throw new Error('refused');
    };
    const workload: Workload<unknown> = {
      next: () => undefined,
      ask,
      succeeded: () => {},
      failed: () => 'failed',
    };
    const load = closedLoop({ clients: 1, workload, meter, clock, signal: controller.signal });
    await clock.advanceTo(100);
    controller.abort();
    await clock.advanceTo(200);
    await load;
    expect(meter.end(200).operations.failed).toBeLessThanOrEqual(25);
  });
});

describe('an open loop', () => {
  test('starts operations at its rate, however long they take', async () => {
    const clock = new ManualClock();
    const controller = new AbortController();
    const { workload, seen } = service(clock, () => 50);
    const load = openLoop({
      ratePerSecond: 200,
      outstandingMax: 100,
      workload,
      meter: meterFrom(clock),
      clock,
      signal: controller.signal,
    });
    await clock.advanceTo(999.5);
    controller.abort();
    await clock.advanceTo(1_100);
    await load;
    expect(seen.startedMs).toHaveLength(200);
    expect(seen.startedMs.slice(0, 4)).toEqual([0, 5, 10, 15]);
    expect(seen.outstandingMax).toBe(10);
  });

  test('counts latency from the moment an operation was due, so that a stall delays all that fell into it', async () => {
    const clock = new ManualClock();
    const meter = meterFrom(clock);
    const controller = new AbortController();
    const { workload, seen } = service(clock, (operation) => (operation === 0 ? 100 : 0));
    const load = openLoop({
      ratePerSecond: 1_000,
      outstandingMax: 1,
      workload,
      meter,
      clock,
      signal: controller.signal,
    });
    await clock.advanceTo(150.5);
    controller.abort();
    await clock.advanceTo(160);
    await load;
    const { operations, latencyMs } = meter.end(160);
    expect(seen.outstandingMax).toBe(1);
    expect(operations.ok).toBeGreaterThanOrEqual(150);
    // The operations due at 0, 1, 2, ... 99 ms ended at about 100: half of all waited 30 ms and more.
    expect(latencyMs.p50).toBeGreaterThan(20);
    expect(latencyMs.max).toBeGreaterThanOrEqual(100);
  });

  test('counts as failed what was due and could not start any more', async () => {
    const clock = new ManualClock();
    const meter = meterFrom(clock);
    const controller = new AbortController();
    const { workload } = service(clock, () => 1_000);
    const load = openLoop({
      ratePerSecond: 100,
      outstandingMax: 2,
      workload,
      meter,
      clock,
      signal: controller.signal,
    });
    await clock.advanceTo(95);
    controller.abort();
    await clock.advanceTo(1_100);
    await load;
    expect(meter.end(1_100).operations).toEqual({ ok: 2, failed: 8, unknown: 0 });
  });
});

test('answers that arrive together have one time, and the next ones another', async () => {
  let readings = 0;
  const nowMs = turnClock({ nowMs: () => ++readings });
  const timesOfBatch = async (): Promise<number[]> => {
    const resolves: (() => void)[] = [];
    const answers = Array.from({ length: 100 }, () => new Promise<void>((resolve) => resolves.push(resolve)));
    const times = Promise.all(answers.map((answer) => answer.then(nowMs)));
    for (const resolve of resolves) resolve();
    return times;
  };
  expect(new Set(await timesOfBatch())).toEqual(new Set([1]));
  await settled();
  expect(new Set(await timesOfBatch())).toEqual(new Set([2]));
});
