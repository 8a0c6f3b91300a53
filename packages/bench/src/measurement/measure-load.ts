/**
 * Runs a load for a given time, and measures it and the processor time that it took.
 *
 * The measured time goes on until the last outstanding operation has ended, so that one that hangs at the end is part
 * of the result.
 */
import type { Clock } from '@quorate/core';
import { LoadMeter, type MeteredLoad, type PeriodMeter } from './load-meter.ts';
import type { RunResult } from './result.ts';

/** Enough for V8 to optimize the code under many calls. Under few it takes some 20 s. */
export const warmUpMsDefault = 1_500;

export interface MeasuredLoad extends MeteredLoad {
  /** User and system time of all threads of the process. */
  readonly cpuMicroseconds: number;
}

/** @param options.drive runs the load until the signal is aborted and its last operation has ended */
export async function measureLoad(options: {
  readonly drive: (meter: LoadMeter, signal: AbortSignal) => Promise<void>;
  /** The load goes on for this long before anything is counted. */
  readonly warmUpMs: number;
  readonly durationMs: number;
  readonly clock: Clock;
  /** Called when counting starts, with the moment from which every time in the result counts. `finish` ends the load early. */
  readonly onBegin?: (
    beganMs: number,
    meter: Pick<LoadMeter, 'acknowledged'> & PeriodMeter,
    finish: () => void,
  ) => void;
}): Promise<MeasuredLoad> {
  const { drive, warmUpMs, durationMs, clock, onBegin } = options;
  const meter = new LoadMeter();
  const controller = new AbortController();
  let cpuAtBegin = process.cpuUsage();
  const begin = (): void => {
    const beganMs = clock.nowMs();
    cpuAtBegin = process.cpuUsage();
    meter.begin(beganMs);
    onBegin?.(beganMs, meter, () => controller.abort());
  };

  const warmUp = warmUpMs > 0 ? clock.after(warmUpMs, begin) : undefined;
  if (warmUp === undefined) begin();
  const stop = clock.after(warmUpMs + durationMs, () => controller.abort());
  try {
    await drive(meter, controller.signal);
  } finally {
    warmUp?.cancel();
    stop.cancel();
  }
  const cpu = process.cpuUsage(cpuAtBegin);
  return { ...meter.end(clock.nowMs()), cpuMicroseconds: cpu.user + cpu.system };
}

/** The figures of a measured load, as every result has them. */
export function figuresOf(
  load: MeasuredLoad,
): Pick<
  RunResult,
  | 'durationSeconds'
  | 'operations'
  | 'throughputPerSecond'
  | 'cpuMicrosecondsPerOperation'
  | 'latencyMs'
  | 'readLatencyMs'
  | 'writeLatencyMs'
> {
  const { durationMs, operations, latencyMs, readLatencyMs, writeLatencyMs, cpuMicroseconds } = load;
  return {
    durationSeconds: durationMs / 1_000,
    operations,
    throughputPerSecond: (operations.ok * 1_000) / durationMs,
    cpuMicrosecondsPerOperation: operations.ok === 0 ? null : cpuMicroseconds / operations.ok,
    latencyMs,
    readLatencyMs,
    writeLatencyMs,
  };
}
