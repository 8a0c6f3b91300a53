/** What `failover` and `swap` have in common: their options, and the conditions that their results state. */
import { optionInvalid } from '@quorate/core';
import { timeoutsFor } from '../../conditions/latency/delayed-links.ts';
import {
  type ElectionFlags,
  electionOptions,
  electionTimes,
} from '../../conditions/latency/timing-options.ts';
import { type SimulationFlags, simulationSettings } from '../../conditions/simulated.ts';
import type { Layout } from '../../measurement/result.ts';
import { showLayout, showLinkDelay, showStorage, simulatedNote } from '../../measurement/settings-text.ts';
import { count, drawnSeed, option, seedOption } from '../../platform/options.ts';
import { workloadNamed } from '../../workloads/kinds.ts';
import { layoutsOf, nodesDefault, requireUsed } from '../../workloads/layout.ts';
import {
  clientCount,
  preloadOption,
  replicasOption,
  shardCount,
  spanCount,
  verifyOption,
  workloadOption,
} from '../../workloads/load-options.ts';
import { migrationKind } from '../../workloads/migration.ts';
import { type ClusterLayout, type OutageSettings, showSteadyLoad, steadyLoad } from './audited-load.ts';

export interface OutageFlags extends Layout, ElectionFlags, SimulationFlags {
  readonly algorithm: string[];
  readonly workload: string;
  readonly outstanding: number;
  readonly nodes?: number;
  readonly clients?: number;
  readonly seed?: number;
  readonly verify: boolean;
}

export const checkNotes = `The command checks that no acknowledged write is lost or applied twice, and that
the history is linearizable. With --workload lock, it checks mutual exclusion
and increasing fencing tokens. See "run --help" for the other workloads.`;

/** Fewer could not go on without their leader. */
const replicasMin = 3;

export const outageOptions = (outstandingDefault: string) => [
  workloadOption(),
  option('--outstanding <count>', 'operations in flight (closed loop)', clientCount, outstandingDefault),
  option('--clients <count>', 'the same as --outstanding', clientCount).conflicts('outstanding'),
  option('--nodes <count>', 'number of nodes (default: 3; 4 for migration)', count(replicasMin, 31)),
  option('--shards <count>', 'number of shards (default: depends on the workload)', shardCount),
  replicasOption(replicasMin),
  option('--span <count>', 'bank: shards per transaction, 1 or 2', spanCount),
  preloadOption(),
  ...electionOptions(),
  seedOption('timing, keys and values'),
  verifyOption(),
];

/** @throws CodedError `ERR_OPTION_INVALID` */
export function outageSettings(flags: OutageFlags): OutageSettings {
  const { workload, clients: outstanding = flags.outstanding, verify, seed = drawnSeed() } = flags;
  const layout = chosenLayout(flags);
  const { simulated, linkDelayMs } = simulationSettings(flags);
  if ((simulated || linkDelayMs) && workload === migrationKind.name)
    throw optionInvalid(
      '--workload',
      workload,
      'with --simulated or --latency, a workload that adds no node',
    );
  const times = electionTimes(flags, timeoutsFor(linkDelayMs ?? 0, layout.nodes));
  return { workload, layout, outstanding, ...times, simulated, linkDelayMs, seed, verify };
}

function chosenLayout(flags: OutageFlags): ClusterLayout {
  const kind = workloadNamed(flags.workload);
  const { latency, shards, replicas, span, preload } = flags;
  const { nodes = typeof latency === 'object' ? latency.length : nodesDefault([kind]) } = flags;
  if (nodes < replicasMin) throw optionInvalid('--latency', `${nodes} rows`, `${replicasMin} rows or more`);
  const listed = (one: number | undefined) => (one === undefined ? undefined : [one]);
  const chosen = { shards: listed(shards), replicas, spans: listed(span), preload };
  const layouts = layoutsOf(kind, nodes, chosen);
  requireUsed(chosen, layouts);
  return { nodes, ...layouts[0] };
}

export type OutageConditions = Readonly<ReturnType<typeof conditionsOf>>;

export function conditionsOf(settings: OutageSettings) {
  const { layout, outstanding, electionTimeoutMs, heartbeatMs, linkDelayMs, simulated } = settings;
  const { storage, payloadBytes } = steadyLoad;
  return {
    ...layout,
    storage,
    payloadBytes,
    outstanding,
    electionTimeoutMs,
    heartbeatMs,
    ...(linkDelayMs !== undefined && { linkDelayMs }),
    ...(simulated && { simulated: { ...simulated, note: simulatedNote } }),
  };
}

export function showConditions(conditions: OutageConditions, workload: string, ...more: string[]): string {
  const { nodes, outstanding, shards, linkDelayMs } = conditions;
  const links = linkDelayMs === undefined ? [] : [showLinkDelay(linkDelayMs)];
  const line = [
    `${nodes} nodes`,
    ...showStorage(conditions),
    ...links,
    showSteadyLoad(workload, outstanding),
    ...more,
  ].join(' · ');
  return shards === undefined ? line : `${line}\n${showLayout(conditions).join(' · ')}`;
}
