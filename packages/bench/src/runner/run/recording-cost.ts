/**
 * What it costs a client to record the history of a run. With it, the processor time of a recorded run can be compared
 * with that of one without a history.
 */
import { systemClock } from '@quorate/core';
import { closedLoop } from '../../measurement/load/loops.ts';
import type { Meter, Workload } from '../../measurement/load/workload.ts';
import { LoadMeter } from '../../measurement/load-meter.ts';
import { workloadNamed } from '../../workloads/kinds.ts';
import { type RunPlan, settingsOf } from './plan.ts';

/** Enough for a steady figure, and done in a fraction of a second. */
const rounds = 5;
const operationsMax = 20_000;
/** Bounds the memory of a round: there are fewer operations where values are large. */
const bytesMax = 2 ** 25;

/**
 * Asks the operations of the run again, with a history and without in turn, of a stand-in for the cluster.
 * @returns microseconds of processor time for each operation; undefined if the workload has no stand-in
 */
export async function recordingMicroseconds(plan: RunPlan): Promise<number | undefined> {
  const kind = workloadNamed(plan.workload);
  if (kind.onStandIn === undefined) return undefined;
  const operations = Math.min(operationsMax, Math.floor(bytesMax / plan.payloadBytes));
  const load = { operations, clients: Math.min(plan.clients, operations) };
  const { operations: plain } = await kind.onStandIn({ ...settingsOf(plan), isRecorded: false });
  const { operations: recorded } = await kind.onStandIn({ ...settingsOf(plan), isRecorded: true });
  const plainMicroseconds: number[] = [];
  const recordedMicroseconds: number[] = [];
  for (let round = 0; round < rounds; round++) {
    plainMicroseconds.push(await clientMicroseconds(plain, load));
    recordedMicroseconds.push(await clientMicroseconds(recorded, load));
  }
  // Other work of the machine can only make a round dearer, so the cheapest ones are compared.
  return Math.max(Math.min(...recordedMicroseconds) - Math.min(...plainMicroseconds), 0);
}

/**
 * The processor time that a client takes for an operation.
 * @returns microseconds, of all threads of the process
 */
export async function clientMicroseconds(
  workload: Workload<unknown>,
  { operations, clients }: { readonly operations: number; readonly clients: number },
): Promise<number> {
  const ended = new AbortController();
  const meter = new LoadMeter();
  let count = 0;
  const record: Meter['record'] = (outcome, startedMs, endedMs) => {
    meter.record(outcome, startedMs, endedMs);
    count += 1;
    if (count === operations) ended.abort();
  };
  const before = process.cpuUsage();
  meter.begin(systemClock.nowMs());
  await closedLoop({ clients, workload, meter: { record }, clock: systemClock, signal: ended.signal });
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}
