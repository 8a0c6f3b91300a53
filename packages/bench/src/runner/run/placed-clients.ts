/** `--clients-at`: a load from the place of each of some nodes, which is measured for each place and as a whole. */
import type { Cluster } from '@quorate/consensus';
import { invariant } from '@quorate/core';
import { clientAt } from '../../conditions/latency/distant-client.ts';
import type { LoopOptions } from '../../measurement/load/loops.ts';
import type { Meter } from '../../measurement/load/workload.ts';
import { LoadMeter, type PeriodMeter } from '../../measurement/load-meter.ts';
import type { ClientFigures } from '../../measurement/result.ts';
import type { Load } from '../../workloads/kind.ts';
import { type RunPlan, timeoutsOf } from './plan.ts';

interface PlacedClient {
  /** The options of this client's loop, given those of the whole load. */
  loopWithin(whole: LoopOptions): LoopOptions;
  readonly meter: Pick<LoadMeter, 'begin'> & PeriodMeter;
  end(nowMs: number): ClientFigures;
}

/** Gives the whole load and each client the same periods. */
export function allMeters(meters: readonly PeriodMeter[]): PeriodMeter {
  return {
    endCalm(nowMs) {
      for (const meter of meters) meter.endCalm(nowMs);
    },
    beginPeriod(fromMs) {
      const periods = meters.map((meter) => meter.beginPeriod(fromMs));
      return {
        end(nowMs) {
          for (const period of periods) period.end(nowMs);
        },
      };
    },
  };
}

export function placeClients(cluster: Cluster, plan: RunPlan, load: Load): Promise<PlacedClient[]> {
  const { clientsAt = [], linkDelayMs = 0 } = plan;
  const place = async (at: string, number: number): Promise<PlacedClient> => {
    invariant(load.operationsOf !== undefined, 'clients are placed only in a workload that allows it');
    const client = await clientAt(cluster, at, linkDelayMs, timeoutsOf(plan));
    const operations = load.operationsOf(client.lastingSession());
    const own = new LoadMeter();
    return {
      loopWithin(whole) {
        const record: Meter['record'] = (...ended) => {
          own.record(...ended);
          whole.meter.record(...ended);
        };
        // Each loop numbers its processes from 0, and all of them share one history.
        const next = (process: number) => operations.next(process * clientsAt.length + number);
        return { ...whole, meter: { record }, workload: { ...operations, next } };
      },
      meter: own,
      end(nowMs) {
        const { operations, latencyMs, readLatencyMs, writeLatencyMs, calm, periods } = own.end(nowMs);
        const faulty = calm && periods.length > 0 && { beforeFaults: calm, duringFaults: periods };
        return { at, operations, latencyMs, readLatencyMs, writeLatencyMs, ...faulty };
      },
    };
  };
  return Promise.all(clientsAt.map(place));
}
