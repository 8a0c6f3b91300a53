/** Many runs with random faults: safety must always hold, and progress once the faults have ended. */
import { type ChaosSettings, LivenessFailure, runChaos } from '../chaos.ts';
import type { CaseDefinition, Trial } from '../conformance-case.ts';

export const chaosCases: readonly CaseDefinition[] = [1, 2, 3, 5].flatMap((nodes) => [
  {
    part: 'safety',
    name: `of ${nodes} nodes none breaks a promise under random faults, and all go on afterwards`,
    check: (trial) => chaos(trial, { nodes }),
  },
  {
    part: 'safety',
    name: `of ${nodes} nodes none breaks one with leases, drifting clocks, transfers and quiescence either`,
    check: (trial) => chaos(trial, { nodes, hasLeases: true, hasTransfers: true, hasQuiescence: true }),
  },
]);

function chaos(
  { protocol, seeds }: Trial,
  settings: Omit<ChaosSettings<unknown, unknown>, 'protocol' | 'seed'>,
): void {
  let firstStall: Error | undefined;
  for (let seed = 1; seed <= seeds; seed++) {
    // The seeds take turns with every size of quorum, and with the default.
    const acceptQuorum = protocol.properties?.flexibleQuorums ? seed % (settings.nodes + 1) : 0;
    const options = acceptQuorum === 0 ? {} : { acceptQuorum };
    try {
      runChaos({ ...settings, protocol, seed, options, chaosMs: 2_000 });
    } catch (error) {
      // A lack of progress must not hide a safety violation in a later seed.
      if (!(error instanceof Error && error.cause instanceof LivenessFailure)) throw error;
      firstStall ??= error;
    }
  }
  if (firstStall) throw new Error(`${firstStall.message} (no seed violated safety)`, { cause: firstStall });
}
