/**
 * The conformance suite: what every protocol behind `protocol.ts` must pass before a replica may run it.
 *
 * It needs no test framework. With one, each case becomes a test:
 *
 *     for (const { name, run } of conformanceCases(myProtocol)) test(name, run);
 *
 * A protocol that passes is not proven correct. The cases try what has gone wrong in protocols before, on simulated
 * nodes whose every step is checked (`safety-checks.ts`), and then random faults (`chaos.ts`).
 */
import { messageOf } from '@quorate/core';
import type { Protocol } from '../protocol.ts';
import { chaosCases } from './cases/chaos-cases.ts';
import { durabilityCases } from './cases/durability-cases.ts';
import { encodingCases } from './cases/encoding-cases.ts';
import { epochCases } from './cases/epoch-cases.ts';
import { explorerCases } from './cases/explorer-cases.ts';
import { leadershipCases } from './cases/leadership-cases.ts';
import { peerDownCases } from './cases/peer-down-cases.ts';
import { purityCases } from './cases/purity-cases.ts';
import { readCases } from './cases/read-cases.ts';
import { replicationCases } from './cases/replication-cases.ts';
import { snapshotCases } from './cases/snapshot-cases.ts';
import { checkingClaims } from './claims/checking-claims.ts';
import type { AnyProtocol, CaseDefinition, ConformancePart } from './conformance-case.ts';
import { skippedChecks } from './invariants/index.ts';

/** Thrown when a protocol fails a conformance case. `cause` has the reason. */
export class ConformanceFailure extends Error {
  readonly caseName: string;
  readonly protocolName: string;

  constructor(of: { readonly protocolName: string; readonly caseName: string }, cause: unknown) {
    super(`${of.protocolName}: ${of.caseName}: ${messageOf(cause)}`, { cause });
    this.name = 'ConformanceFailure';
    this.caseName = of.caseName;
    this.protocolName = of.protocolName;
  }
}

/** One property that every protocol must have. */
export interface ConformanceCase {
  readonly part: ConformancePart;
  /** A sentence that states the property. */
  readonly name: string;
  /** If `true`, `run` does nothing, and `name` says which check is skipped and which of `properties` enables it. */
  readonly skip?: boolean;
  /**
   * Checks the property in virtual time. This can take a few seconds of real time.
   * @throws `ConformanceFailure` if the protocol violates it.
   */
  readonly run: () => void;
}

/** Selects the conformance cases and the number of runs with random faults. */
export interface ConformanceSettings {
  /** The parts to run. Default: all. */
  readonly parts?: readonly ConformancePart[];
  /**
   * Random fault schedules per cluster size, at least 1. Each takes tens of milliseconds. The explorer runs 25 times
   * as many of its short schedules. Default: 20.
   */
  readonly seeds?: number;
  /** The settings that every node receives as `options.variant`, such as `{ window: '2' }`. Default: none. */
  readonly variant?: Readonly<Record<string, string>>;
}

const definitions: readonly CaseDefinition[] = [
  ...encodingCases,
  ...purityCases,
  ...leadershipCases,
  ...replicationCases,
  ...durabilityCases,
  ...readCases,
  ...snapshotCases,
  ...epochCases,
  ...peerDownCases,
  ...chaosCases,
  ...explorerCases,
];

/**
 * Returns the test cases that `protocol` must pass, for use with any test runner. No case runs until you call its
 * `run`.
 * @example
 * ```ts
 * import { test } from 'node:test';
 * import { raft } from 'quorate';
 * import { conformanceCases } from 'quorate/conformance';
 *
 * for (const { name, run } of conformanceCases(raft, { seeds: 2 })) test(name, run);
 * ```
 */
export function conformanceCases<State, Message>(
  protocol: Protocol<State, Message>,
  { parts = ['interface', 'safety', 'liveness'], seeds = 20, variant }: ConformanceSettings = {},
): readonly ConformanceCase[] {
  // A cluster would not recognize Raft or Multi-Paxos inside the wrapper, and so would not check their claims.
  const trial = { protocol: variant ? withVariant(checkingClaims(protocol), variant) : protocol, seeds };
  const cases = definitions.map(({ part, name, check }) => ({
    part,
    name,
    run: () => {
      try {
        check(trial);
      } catch (cause) {
        throw new ConformanceFailure({ protocolName: protocol.name, caseName: name }, cause);
      }
    },
  }));
  const skipped = skippedChecks(protocol.properties).map(
    (reason): ConformanceCase => ({ part: 'safety', name: `skipped: ${reason}`, skip: true, run: () => {} }),
  );
  return [...cases, ...skipped].filter(({ part }) => parts.includes(part));
}

/** A protocol may be the instance of a class, whose methods a spread would lose. */
function withVariant(protocol: AnyProtocol, variant: Readonly<Record<string, string>>): AnyProtocol {
  return {
    name: protocol.name,
    properties: protocol.properties ?? {},
    start: (options, recovered, nowMs) => protocol.start({ ...options, variant }, recovered, nowMs),
    step: protocol.step.bind(protocol),
    status: protocol.status.bind(protocol),
    foundingHardState: protocol.foundingHardState.bind(protocol),
    committedFrom: protocol.committedFrom.bind(protocol),
    encodeMessage: protocol.encodeMessage.bind(protocol),
    decodeMessage: protocol.decodeMessage.bind(protocol),
    inspect: protocol.inspect.bind(protocol),
  };
}

/**
 * Runs all conformance cases.
 * @returns The failures. The array is empty if the protocol conforms.
 */
export function conformanceFailures<State, Message>(
  protocol: Protocol<State, Message>,
  settings: ConformanceSettings = {},
): readonly ConformanceFailure[] {
  return conformanceCases(protocol, settings).flatMap(({ run }) => {
    try {
      run();
      return [];
    } catch (failure) {
      if (failure instanceof ConformanceFailure) return [failure];
      throw failure;
    }
  });
}
