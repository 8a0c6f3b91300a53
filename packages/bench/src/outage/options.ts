/** What `failover` and `swap` have in common: their options, and the conditions that their results state. */
import { optionInvalid } from '@quorate/core';
import {
  clientCount,
  count,
  drawnSeed,
  option,
  preloadOption,
  rangeMs,
  replicasOption,
  seedOption,
  shardCount,
  spanCount,
  time,
  verifyOption,
  workloadOption,
} from '../options.ts';
import { showLayout } from '../report/figures.ts';
import type { Layout } from '../result.ts';
import { workloadNamed } from '../workloads/kinds.ts';
import { layoutsOf, nodesDefault, requireUsed } from '../workloads/layout.ts';
import { type ClusterLayout, type OutageSettings, showSteadyLoad, steadyLoad } from './audited-load.ts';

export interface OutageFlags extends Layout {
  readonly algorithm: string[];
  readonly workload: string;
  readonly outstanding: number;
  readonly nodes?: number;
  readonly electionTimeout: readonly [min: number, max: number];
  readonly heartbeat: number;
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
  option('--nodes <count>', 'number of nodes (default: 3; 4 for migration)', count(replicasMin, 31)),
  option('--shards <count>', 'number of shards (default: depends on the workload)', shardCount),
  replicasOption(replicasMin),
  option('--span <count>', 'bank: shards per transaction, 1 or 2', spanCount),
  preloadOption(),
  option(
    '--election-timeout <min-max>',
    'milliseconds without a heartbeat before a follower starts an election',
    (name, text) => rangeMs(name, text, { min: 10, max: 60_000 }),
    '150-300',
  ),
  option('--heartbeat <time>', "interval between the leader's heartbeats", time(1, 30_000), '50ms'),
  seedOption('timing, keys and values'),
  verifyOption(),
];

/** @throws CodedError `ERR_OPTION_INVALID` */
export function outageSettings(flags: OutageFlags): OutageSettings {
  const { workload, outstanding, verify, seed = drawnSeed() } = flags;
  const { electionTimeout: electionTimeoutMs, heartbeat: heartbeatMs } = flags;
  const [shortestMs] = electionTimeoutMs;
  if (heartbeatMs > shortestMs / 2) {
    const allowed = `at most half of the shortest election timeout (${shortestMs / 2}ms)`;
    throw optionInvalid('--heartbeat', `${heartbeatMs}ms`, allowed);
  }
  return { workload, layout: chosenLayout(flags), outstanding, electionTimeoutMs, heartbeatMs, seed, verify };
}

function chosenLayout(flags: OutageFlags): ClusterLayout {
  const kind = workloadNamed(flags.workload);
  const { nodes = nodesDefault([kind]), shards, replicas, span, preload } = flags;
  const listed = (one: number | undefined) => (one === undefined ? undefined : [one]);
  const chosen = { shards: listed(shards), replicas, spans: listed(span), preload };
  const layouts = layoutsOf(kind, nodes, chosen);
  requireUsed(chosen, layouts);
  return { nodes, ...layouts[0] };
}

export type OutageConditions = Readonly<ReturnType<typeof conditionsOf>>;

export function conditionsOf({ layout, outstanding, electionTimeoutMs, heartbeatMs }: OutageSettings) {
  const { storage, payloadBytes } = steadyLoad;
  return { ...layout, storage, payloadBytes, outstanding, electionTimeoutMs, heartbeatMs };
}

export function showConditions(conditions: OutageConditions, workload: string, ...more: string[]): string {
  const { nodes, storage, outstanding, shards } = conditions;
  const line = [`${nodes} nodes`, storage, showSteadyLoad(workload, outstanding), ...more].join(' · ');
  return shards === undefined ? line : `${line}\n${showLayout(conditions).join(' · ')}`;
}
