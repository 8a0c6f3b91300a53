/** Gives each system for jobs or workflows the same work. The systems take turns, each run on new data. */
import { join } from 'node:path';
import { CodedError, messageOf, systemClock } from '@quorate/core';
import { closedLoop } from '../../../measurement/load/loops.ts';
import type { Workload } from '../../../measurement/load/workload.ts';
import { figuresOf, measureLoad } from '../../../measurement/measure-load.ts';
import { inOrderOfRound, median } from '../../../measurement/samples.ts';
import { withProcess } from '../../../platform/called-process.ts';
import { isInterrupted, withTemporaryDirectory } from '../../../platform/cleanup.ts';
import type { OnProgress } from '../../../platform/progress.ts';
import type { JobLoad, JobSystem } from './job-system.ts';
import type { JobRow, JobRun } from './result.ts';
import type { WaitingRequests } from './waiting-process.ts';

export interface Periods {
  readonly warmUpMs: number;
  readonly durationMs: number;
}

export interface JobsOptions<System> extends Periods {
  readonly systems: readonly System[];
  readonly loads: readonly JobLoad[];
  readonly repeat: number;
  /** Without it, every system gets every load. */
  fits?(system: System, load: JobLoad): boolean;
  run(system: System, directory: string, load: JobLoad, periods: Periods): Promise<JobRun>;
}

export function jobRunCount({ systems, loads, repeat, fits }: JobsOptions<unknown>): number {
  return loads.flatMap((load) => systems.filter((system) => fits?.(system, load) ?? true)).length * repeat;
}

/** A system that is missing or fails has a row that says so, and the others run. */
export async function measureJobs<System extends Pick<JobSystem, 'name' | 'acknowledgement' | 'find'>>(
  options: JobsOptions<System>,
  onProgress: OnProgress,
): Promise<JobRow[]> {
  if (options.loads.length === 0) return [];
  const found = await Promise.all(
    options.systems.map(async (system) => ({ system, status: await system.find() })),
  );
  const rows: JobRow[] = [];
  let done = 0;
  for (const load of options.loads) {
    const fitting = found.filter(({ system }) => options.fits?.(system, load) ?? true);
    const series = fitting.map((one) => ({ ...one, runs: [] as (JobRun | CodedError)[] }));
    for (let round = 0; round < options.repeat; round++) {
      for (const { system, status, runs } of inOrderOfRound(series, round)) {
        onProgress(done++ / jobRunCount(options), `${system.name}, ${load.operation}, ${load.clients}`);
        if ('system' in status) runs.push(await runOnce(system, load, options));
      }
    }
    for (const { system, status, runs } of series) {
      const { name, acknowledgement } = system;
      if ('install' in status) rows.push({ system: name, ...load, ...status });
      else rows.push({ ...status, ...load, acknowledgement, ...summaryOf(runs) });
    }
  }
  return rows;
}

function summaryOf(
  outcomes: readonly (JobRun | CodedError)[],
): { failure: string } | (JobRun & { runs: JobRun[] }) {
  const runs: JobRun[] = [];
  for (const outcome of outcomes) {
    if (outcome instanceof CodedError) return { failure: outcome.message };
    runs.push(outcome);
  }
  const of = (figure: keyof JobRun): number => median(runs.map((run) => run[figure] ?? 0));
  const ofWaiting = runs[0]?.atOnce !== undefined && { atOnce: of('atOnce'), addedBytes: of('addedBytes') };
  return { perSecond: of('perSecond'), p50Ms: of('p50Ms'), p99Ms: of('p99Ms'), ...ofWaiting, runs };
}

async function runOnce<System>(
  system: System,
  load: JobLoad,
  options: JobsOptions<System>,
): Promise<JobRun | CodedError> {
  // A cluster that started now would be too late for the cleanup.
  if (isInterrupted()) throw new CodedError('ERR_ABORTED', 'interrupted');
  try {
    return await withTemporaryDirectory('peers', (directory) =>
      options.run(system, directory, load, options),
    );
  } catch (error) {
    if (!(error instanceof CodedError) || isInterrupted()) throw error;
    return error;
  }
}

export function runJobs(
  system: JobSystem,
  directory: string,
  load: JobLoad,
  periods: Periods,
): Promise<JobRun> {
  const data = join(directory, 'queue');
  if (load.operation === 'wait') return measureWaiting(system, data, load, periods);
  return system.withQueue(data, load, (operate) => measureOperation('job', operate, load.clients, periods));
}

function measureWaiting(
  { algorithm }: JobSystem,
  directory: string,
  { clients }: JobLoad,
  { warmUpMs, durationMs }: Periods,
): Promise<JobRun> {
  return withProcess<WaitingRequests, JobRun>(new URL('./waiting-process.js', import.meta.url), (child) =>
    child.ask('measure', { algorithm, directory, clients, warmUpMs, durationMs }),
  );
}

/** @throws CodedError if an operation fails, because the rate of the others would mislead */
export async function measureOperation(
  subject: 'job' | 'run',
  operate: () => Promise<unknown>,
  clients: number,
  { warmUpMs, durationMs }: Periods,
): Promise<JobRun> {
  const clock = systemClock;
  let failure: CodedError | undefined;
  const workload: Workload<null> = {
    next: () => null,
    ask: operate,
    succeeded: () => undefined,
    failed(_, error) {
      failure ??= new CodedError('ERR_TASK_FAILED', `a ${subject} has failed: ${messageOf(error)}`);
      return 'failed';
    },
  };
  const measured = await measureLoad({
    drive: (meter, signal) => closedLoop({ clients, workload, meter, clock, signal }),
    warmUpMs,
    durationMs,
    clock,
  });
  if (failure !== undefined) throw failure;
  const { throughputPerSecond, latencyMs } = figuresOf(measured);
  return { perSecond: throughputPerSecond, p50Ms: latencyMs.p50 ?? 0, p99Ms: latencyMs.p99 ?? 0 };
}
