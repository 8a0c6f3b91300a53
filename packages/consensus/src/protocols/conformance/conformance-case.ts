/** A case of the conformance suite: one sentence that must hold of every protocol, and how it is checked. */
import type { Protocol } from '../protocol.ts';

/**
 * A part of the conformance suite.
 *
 * - `interface`: the protocol is pure and its encodings work, as the replica requires.
 * - `safety`: no fault causes a wrong commit or read, and the cluster makes progress when all nodes are up.
 * - `liveness`: a leader commits whenever a majority is up, and leadership can be transferred.
 */
export type ConformancePart = 'interface' | 'safety' | 'liveness';

export type AnyProtocol = Protocol<unknown, unknown>;

export interface Trial {
  readonly protocol: AnyProtocol;
  /** How many runs with random faults, for each size of cluster. */
  readonly seeds: number;
}

export interface CaseDefinition {
  readonly part: ConformancePart;
  /** A sentence. */
  readonly name: string;
  /** Throws if it does not hold. */
  readonly check: (trial: Trial) => void;
}

/** @throws Error naming what does not hold */
export function must(condition: boolean, sentence: string): asserts condition {
  if (!condition) throw new Error(sentence);
}
