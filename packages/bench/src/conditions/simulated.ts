/** `--simulated`: the real `Cluster` on simulated threads and disks, in virtual time. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { optionInvalid } from '@quorate/core';
import { builtInServices } from '@quorate/services/internal';
import { World } from '@quorate/simulation/internal';
import { Option } from 'commander';
import { slowRegisters, slowRegistersUrl } from '../measurement/load/slow-registers.ts';
import type { Links, Simulated } from '../measurement/result.ts';
import { option } from '../platform/options.ts';
import { type LinkFlags, linksOf } from './latency/link-options.ts';
import { readDelay } from './latency/read-latency.ts';

export interface SimulationFlags extends LinkFlags {
  readonly simulated?: boolean;
  readonly sync?: number;
}

const defaults = { syncMs: 1, linkDelayMs: 0.25 };
/** Without some variation, the nodes would run in lockstep. */
const syncSpread = 0.15;
/** The event loop gets a turn after this much virtual time, for the progress bar and Ctrl-C. */
const sliceMs = 20;

export const simulationNotes = `Simulated time:
  With --simulated, a seed gives identical figures on any machine. CPU time is
  not modelled: only links (default: ${defaults.linkDelayMs}ms), disks and timers take time. A
  run with few --clients or a longer --latency finishes sooner.`;

export const simulationOptions = () => [
  new Option('--simulated', 'run in simulated time, which is exactly repeatable'),
  option(
    '--sync <time>',
    `with --simulated: duration of a disk sync, ±${100 * syncSpread} % (default: ${defaults.syncMs}ms)`,
    readDelay,
  ),
];

/** @throws CodedError `ERR_OPTION_INVALID` */
export function simulationSettings(flags: SimulationFlags): Links & { readonly simulated?: Simulated } {
  const { simulated, sync } = flags;
  if (!simulated && sync !== undefined) throw optionInvalid('--sync', `${sync}ms`, 'only with --simulated');
  if (!simulated) return linksOf(flags);
  return { simulated: { syncMs: sync ?? defaults.syncMs }, ...linksOf(flags, defaults.linkDelayMs) };
}

/** Lets virtual time pass until `work` has ended. It may wait only for its cluster and that cluster's clock. */
export async function inSimulatedTime<T>(
  { syncMs }: Simulated,
  seed: number,
  work: (directory: string, start: (options: ClusterOptions) => Promise<Cluster>) => Promise<T>,
): Promise<T> {
  const world = new World({ seed });
  const datasyncMs = [syncMs * (1 - syncSpread), syncMs * (1 + syncSpread)] as const;
  const process = world.machine('bench', { writeMs: [0, 0], datasyncMs, slowRate: 0 }).spawn({
    services: builtInServices,
    modules: { [slowRegistersUrl.href]: slowRegisters((ms) => world.spend(ms)) },
    // The simulated disk keeps whole segments in memory.
    tuning: { sharesClock: false, segmentBytes: 1 << 20 },
  });
  const yieldToEventLoop = (): void => {
    void world.time.standStillFor(() => nextTurn());
    world.time.after(sliceMs, yieldToEventLoop);
  };
  yieldToEventLoop();
  try {
    const working = work('/bench', (options) => process.start(options));
    return await world.complete('the run', working, Number.POSITIVE_INFINITY);
  } finally {
    world.end();
  }
}
