/** Rejects a variant whose name would claim a setting that the chosen mode of `sim` does not apply. */
import { optionInvalid } from '@quorate/core';
import { algorithmName, hasFlexibleQuorums } from '../../conditions/algorithm-names.ts';
import { quorumOptionOf, variantOf } from '../../conditions/variants/variant.ts';

interface Mode {
  readonly explore: boolean;
  readonly machines: boolean;
  readonly lifecycle: boolean;
  readonly scenario?: string;
  readonly nodes?: number;
}

export const simulatedNodesMax = 7;
const exploredNodes = 3;

/** @throws CodedError `ERR_OPTION_INVALID` */
export function requireApplicable(source: string, mode: Mode): void {
  const invalid = (allowed: string) => optionInvalid('--algorithm', algorithmName(source), allowed);
  if (variantOf(source).settings['spare'] === 'on' && (mode.machines || mode.lifecycle))
    throw invalid('spare=on only without --machines and --lifecycle, because it needs one process');
  const { acceptQuorum } = quorumOptionOf(source);
  if (acceptQuorum === undefined) return;
  if (!hasFlexibleQuorums(source))
    throw invalid('accept-quorum only for a protocol with properties.flexibleQuorums');
  if (mode.scenario !== undefined || mode.lifecycle)
    throw invalid('accept-quorum only without --scenario and --lifecycle, whose steps assume majorities');
  const nodes = mode.explore ? exploredNodes : (mode.nodes ?? simulatedNodesMax);
  if (acceptQuorum > nodes) throw invalid(`an accept-quorum of at most ${nodes}, the number of nodes`);
}
