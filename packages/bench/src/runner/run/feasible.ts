/** Refuses a run that cannot be carried out, before the first one begins. */

import { optionInvalid } from '@quorate/core';
import { algorithmName } from '../../conditions/algorithm-names.ts';
import { processKill, requireSurvivable } from '../../conditions/faults/faults.ts';
import { requireTimeFor } from '../../conditions/faults/inject.ts';
import { constrainedElection } from '../../conditions/faults/partial-connectivity.ts';
import { requireRegions } from '../../conditions/faults/region-loss.ts';
import {
  delayAttack,
  slowApply,
  slowDisk,
  slowKindOf,
  slowLinks,
} from '../../conditions/faults/slow-faults.ts';
import { delayMatrix } from '../../conditions/latency/delayed-links.ts';
import { nodeNames } from '../../conditions/latency/link-options.ts';
import { mayReadFromLease } from '../../conditions/machines.ts';
import { variantOf } from '../../conditions/variants/variant.ts';
import { choice } from '../../platform/options.ts';
import { migrationKind } from '../../workloads/migration.ts';
import { registerKind } from '../../workloads/register.ts';
import type { RunOptions, RunPlan } from './plan.ts';

/** Every replica keeps its share of it in the memory of this process. */
const preloadBytesMax = 2 ** 28;

/** @throws CodedError `ERR_OPTION_INVALID` */
export function requireFeasible(plan: RunPlan): void {
  const { faults, storage, preload = 0, payloadBytes } = plan;
  if (plan.spread && plan.workload !== registerKind.name && plan.app === undefined)
    throw optionInvalid('--workload', plan.workload, `with --spread: ${registerKind.name}`);
  if (plan.overload) requirePlainRun(plan);
  requireProcesses(plan);
  requireDelays(plan);
  requireSlowable(plan);
  requirePlaces(plan);
  requireQuorum(plan);
  requireLease(plan);
  requireSurvivable(faults, { nodes: plan.replicas ?? plan.nodes, storage });
  if (plan.workload === migrationKind.name && storage === 'memory' && faults.some(({ isKill }) => isKill))
    throw optionInvalid(
      '--storage',
      storage,
      'disk, because a node that is killed during a migration must be able to restart',
    );
  const { shards = 1, replicas = 1, nodes } = plan;
  if (plan.workload === migrationKind.name && shards * replicas <= nodes)
    throw optionInvalid(
      '--shards',
      shards,
      `more than ${Math.floor(nodes / replicas)}, so that at least one replica has to move`,
    );
  const preloadMax = Math.floor(preloadBytesMax / payloadBytes);
  if (preload > preloadMax)
    throw optionInvalid('--preload', preload, `at most ${preloadMax} with this --payload`);
}

/** @throws CodedError `ERR_OPTION_INVALID` */
export function requireSimulable({ simulated, limit, processes = 1, workloads = [] }: RunOptions): void {
  const needsRealTime = {
    '--limit': limit,
    '--processes': processes > 1,
    '--workload migration': workloads.includes(migrationKind.name),
  };
  for (const [option, isGiven] of Object.entries(needsRealTime))
    if (simulated && isGiven) throw optionInvalid('--simulated', true, `only without ${option}`);
}

/** The run has to measure the capacity, and its process has to hold the nodes whose memory is reported. */
function requirePlainRun(plan: RunPlan): void {
  const conflicts = {
    '--rate': plan.ratePerSecond !== undefined,
    '--faults': plan.faults.length > 0,
    '--clients-at': plan.clientsAt !== undefined,
    '--history': plan.historyFile !== undefined,
    '--processes': (plan.processes ?? 1) > 1,
    '--simulated': plan.simulated !== undefined,
    '--workload migration': plan.workload === migrationKind.name,
  };
  for (const [option, isGiven] of Object.entries(conflicts))
    if (isGiven) throw optionInvalid('--overload', true, `only without ${option}`);
}

function requireDelays({ linkDelayMs, nodes, processes = 1, workload }: RunPlan): void {
  if (linkDelayMs === undefined) return;
  delayMatrix(linkDelayMs, nodes);
  if (processes > 1)
    throw optionInvalid(
      '--processes',
      processes,
      '1 with --latency, --round-trips, --jitter or --loss; the command "link" delays sockets',
    );
  if (workload === migrationKind.name)
    throw optionInvalid(
      '--workload',
      workload,
      'with --latency, --round-trips, --jitter or --loss, a workload that adds no node',
    );
}

export function requireSlowable({ faults, durationMs, processes = 1, storage, workload }: RunPlan): void {
  requireTimeFor(faults, durationMs);
  for (const { name } of faults) {
    const kind = slowKindOf(name);
    if ((kind === slowLinks || kind === delayAttack) && processes > 1)
      throw optionInvalid('--faults', name, 'only without --processes');
    if (kind === slowDisk && storage === 'memory')
      throw optionInvalid('--storage', storage, `disk, with ${name}`);
    if (kind === slowApply && workload !== registerKind.name)
      throw optionInvalid('--workload', workload, `with ${name}: ${registerKind.name}`);
  }
}

export function requirePlaces(plan: RunPlan): void {
  const { clientsAt, linkDelayMs, regions, nodes, workload } = plan;
  requireRegions(plan.faults, plan);
  if (clientsAt === undefined) return;
  if (linkDelayMs === undefined)
    throw optionInvalid('--clients-at', clientsAt.join(','), 'only with --latency or --round-trips');
  if (workload !== registerKind.name)
    throw optionInvalid('--workload', workload, `with --clients-at: ${registerKind.name}`);
  const names = [...nodeNames.slice(0, nodes), ...new Set(regions)];
  for (const place of clientsAt) choice('--clients-at', place, names);
}

export function requireLease(plan: Parameters<typeof mayReadFromLease>[0]): void {
  const { algorithm, simulated, processes = 1 } = plan;
  if (variantOf(algorithm).settings['lease'] !== 'on' || mayReadFromLease(plan)) return;
  const refuse = (allowed: string) => optionInvalid('--algorithm', algorithmName(algorithm), allowed);
  if (processes > 1)
    throw refuse('with --processes, lease=off: a lost link starts an election before the lease has ended');
  if (simulated) throw refuse('with --simulated, lease=on only with --consistency lease');
}

export function requireQuorum({
  acceptQuorum,
  nodes,
  shards,
}: Pick<RunPlan, 'acceptQuorum' | 'nodes' | 'shards'>): void {
  if (acceptQuorum === undefined) return;
  if (acceptQuorum > nodes)
    throw optionInvalid('--accept-quorum', acceptQuorum, `at most --nodes, which is ${nodes}`);
  if (shards !== undefined)
    throw optionInvalid('--accept-quorum', acceptQuorum, 'only for a workload without shards');
}

function requireProcesses({ processes = 1, nodes, faults, storage, workload }: RunPlan): void {
  if (processes === 1) {
    if (faults.includes(processKill))
      throw optionInvalid('--faults', processKill.name, 'only with --processes 2 or more');
    return;
  }
  if (faults.includes(constrainedElection))
    throw optionInvalid('--faults', constrainedElection.name, 'only without --processes');
  if (processes !== nodes)
    throw optionInvalid('--processes', processes, `1, or as many as --nodes, which is ${nodes}`);
  if (storage === 'memory') throw optionInvalid('--storage', storage, 'disk, with --processes');
  if (workload === migrationKind.name)
    throw optionInvalid('--workload', workload, 'with --processes, a workload that adds no node');
}
