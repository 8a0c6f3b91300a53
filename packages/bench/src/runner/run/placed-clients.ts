/** `--clients-at`: a load from the place of each of some nodes, which is measured for each place and as a whole. */
import type { Cluster } from '@quorate/cluster';
import { invariant, seededRandom } from '@quorate/core';
import type { LinkFaults } from '../../conditions/latency/delayed-links.ts';
import { clientAt } from '../../conditions/latency/distant-client.ts';
import { timeoutsOf } from '../../conditions/machines.ts';
import type { LoopOptions } from '../../measurement/load/loops.ts';
import type { Meter } from '../../measurement/load/workload.ts';
import { LoadMeter, type PeriodMeter } from '../../measurement/load-meter.ts';
import type { Period } from '../../measurement/period.ts';
import type { ClientFigures } from '../../measurement/result.ts';
import type { Load } from '../../workloads/kind.ts';
import type { RunPlan } from './plan.ts';

interface PlacedClient {
  /** The options of this client's loop, given those of the whole load. */
  loopWithin(whole: LoopOptions): LoopOptions;
  readonly meter: Pick<LoadMeter, 'begin'> & PeriodMeter;
  end(nowMs: number): ClientFigures;
}

function together(periods: readonly Pick<Period, 'end'>[]): Pick<Period, 'end'> {
  return {
    end(nowMs) {
      for (const period of periods) period.end(nowMs);
    },
  };
}

/** Gives the whole load and each client the same periods. */
export function allMeters(meters: readonly PeriodMeter[]): PeriodMeter {
  return {
    endCalm(nowMs) {
      for (const meter of meters) meter.endCalm(nowMs);
    },
    beginPeriod: (fromMs) => together(meters.map((meter) => meter.beginPeriod(fromMs))),
    beginBand: (fromMs) => together(meters.map((meter) => meter.beginBand(fromMs))),
  };
}

export function placeClients(
  cluster: Cluster,
  plan: RunPlan,
  load: Load,
  { isCut }: LinkFaults,
): Promise<PlacedClient[]> {
  const { clientsAt = [] } = plan;
  const place = async (at: string, number: number): Promise<PlacedClient> => {
    invariant(load.operationsOf !== undefined, 'clients are placed only in a workload that allows it');
    const random = seededRandom(plan.seed).fork(`links of ${at}`);
    const client = await clientAt(cluster, at, { ...plan, isCut, random }, timeoutsOf(plan));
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
        const { operations, latencyMs, readLatencyMs, writeLatencyMs, calm, periods, bands } = own.end(nowMs);
        const faulty = calm &&
          periods.length > 0 && { beforeFaults: calm, duringFaults: periods, affectedByFaults: bands };
        return { at, operations, latencyMs, readLatencyMs, writeLatencyMs, ...faulty };
      },
    };
  };
  return Promise.all(clientsAt.map(place));
}
