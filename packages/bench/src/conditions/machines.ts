/** Whether a measurement stands for separate machines, and the defaults that follow from that. */
import type { Consistency } from '@quorate/consensus';
import { algorithmSource } from '@quorate/simulation/internal';
import type { Links, RunResult, Simulated } from '../measurement/result.ts';
import { hasConditions, timeoutsFor } from './latency/delayed-links.ts';
import { sourceOf, variantOf } from './variants/variant.ts';

export interface Deployment extends Links {
  readonly simulated?: Simulated | undefined;
  readonly processes?: number | undefined;
  /** The configuration file of a running cluster. */
  readonly config?: string | undefined;
  readonly handOverWhenSlow?: boolean | undefined;
}

interface Reads extends Deployment {
  readonly algorithm: string;
  readonly consistency: Consistency;
}

const withoutLeases = ['omni-paxos', 'quepaxa'].map((name) => algorithmSource('--algorithm', name));

export function modelsMachines(deployment: Deployment): boolean {
  const { simulated, processes = 1 } = deployment;
  return hasConditions(deployment) || simulated !== undefined || processes > 1;
}

export function handsOver(deployment: Deployment): boolean {
  return deployment.handOverWhenSlow ?? modelsMachines(deployment);
}

/** A notice between threads would skip the links. Real processes notice by themselves that a connection has ended. */
export function hasPeerDownHints(deployment: Deployment): boolean {
  return !modelsMachines(deployment) || (deployment.processes ?? 1) > 1;
}

/** Undefined for the default timeouts of a cluster in one process. */
export function timeoutsOf(
  conditions: Deployment & Pick<RunResult, 'nodes' | 'timeouts'>,
): RunResult['timeouts'] {
  const { timeouts, nodes } = conditions;
  return timeouts ?? (modelsMachines(conditions) ? timeoutsFor(conditions, nodes) : undefined);
}

/** Members with addresses hold no lease, and linearizable reads use it only where all nodes share a clock. */
export function mayReadFromLease(reads: Reads): boolean {
  const { algorithm, consistency, simulated, config, processes = 1 } = reads;
  const { base, settings } = variantOf(algorithm);
  if (config !== undefined || processes > 1 || settings['lease'] === 'off' || withoutLeases.includes(base))
    return false;
  if (consistency !== 'linearizable') return consistency === 'lease';
  return !modelsMachines(reads) || (settings['lease'] === 'on' && !simulated);
}

/** Real threads share a clock however distant they are made, so only a variant can take their lease away. */
export function algorithmToRun(reads: Reads): string {
  const { algorithm, consistency, simulated } = reads;
  const losesLease = mayReadFromLease({ algorithm, consistency }) && !mayReadFromLease(reads);
  if (!losesLease || simulated || !hasConditions(reads)) return algorithm;
  const { base, settings } = variantOf(algorithm);
  return sourceOf({ base, settings: { ...settings, lease: 'off' } });
}
