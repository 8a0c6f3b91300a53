/** `quorate-bench failover`: how long a cluster under load is without a leader, over many trials. */

import { Option } from 'commander';
import { algorithmName, quorumWarnings } from '../../conditions/algorithm-names.ts';
import { latencyOption } from '../../conditions/latency/timing-options.ts';
import { simulationNotes, simulationOptions } from '../../conditions/simulated.ts';
import { variantNotes, variantsOption } from '../../conditions/variants/read-variant.ts';
import { hasSpareFollowers } from '../../conditions/variants/spare-followers.ts';
import { quorumOptionOf } from '../../conditions/variants/variant.ts';
import { count, list, oneOf, option } from '../../platform/options.ts';
import { steadyLoad } from '../../runner/outage/audited-load.ts';
import {
  checkNotes,
  conditionsOf,
  type OutageFlags,
  outageOptions,
  outageSettings,
  showConditions,
} from '../../runner/outage/options.ts';
import { requireLease, requireQuorum } from '../../runner/run/feasible.ts';
import { defineMeasurement, diskAndExitNotes } from '../define-measurement.ts';
import { failoversCsv } from './csv.ts';
import { measureFailovers } from './measure-failovers.ts';
import { failoverTable, whatDoesNotHold } from './result.ts';
import { failoverKinds } from './trial.ts';

interface FailoverFlags extends OutageFlags {
  readonly kind: string[];
  readonly trials: number;
  readonly hint: boolean;
}

const kindNames = failoverKinds.map(({ name }) => name);

const notes = `
The cluster runs under load, on real threads and a real disk. Each trial removes
the leader at a random point in the heartbeat interval, and measures the time
from requesting the fault to the first write acknowledged by a new leader. For a
transfer, it measures the longest gap between two acknowledgements. The next
trial starts when the old leader is back and all nodes have caught up.

For reliable figures, use --trials 500. All four kinds then take about 15
minutes per algorithm on an idle machine, much of it spent restarting nodes.

${variantNotes}

${checkNotes}

${simulationNotes}

${diskAndExitNotes('a trial could not be completed, or a check failed')}

Example:
  quorate-bench failover --algorithm raft --trials 20`;

export const failoverCommand = defineMeasurement({
  name: 'failover',
  description: 'Measure how long a cluster takes to recover from losing its leader.',
  notes,
  options: [
    variantsOption(),
    option(
      '--kind <list>',
      `how the leader is lost: ${kindNames.join(', ')}`,
      list(oneOf(kindNames)),
      kindNames.join(','),
    ),
    option('--trials <count>', 'trials per algorithm and kind', count(1, 100_000), '50'),
    new Option(
      '--no-hint',
      "do not notify the other nodes when the leader's thread exits, so that they must wait for a timeout",
    ),
    latencyOption(),
    ...simulationOptions(),
    ...outageOptions('64'),
  ],
  async measure(flags: FailoverFlags, onProgress) {
    const { algorithm: algorithms, trials } = flags;
    const peerDownHints = flags.hint && !flags.simulated;
    const kinds = failoverKinds.filter(({ name }) => flags.kind.includes(name));
    const options = { ...outageSettings(flags), algorithms, kinds, trials, peerDownHints };
    const spareFollowers = algorithms.map((one) => hasSpareFollowers(one, options)).includes(true);
    for (const algorithm of algorithms) {
      requireQuorum({ ...options.layout, ...quorumOptionOf(algorithm) });
      requireLease({
        algorithm,
        consistency: steadyLoad.consistency,
        ...(options.simulated && { simulated: options.simulated }),
      });
    }
    const failovers = await measureFailovers(options, onProgress);
    return {
      seed: options.seed,
      conditions: { ...conditionsOf(options), peerDownHints, spareFollowers },
      failovers,
    };
  },
  tables({ conditions, failovers }, { workload, algorithm }) {
    const { electionTimeoutMs, heartbeatMs, peerDownHints } = conditions;
    const times = [`election timeout ${electionTimeoutMs.join('-')} ms`, `heartbeat ${heartbeatMs} ms`];
    const notices = peerDownHints ? 'peer-down notices' : 'no peer-down notices';
    const spare = conditions.spareFollowers ? ['spare followers'] : [];
    const warnings = algorithm.flatMap((one) =>
      quorumWarnings(one).map((line) => `${algorithmName(one)}: ${line}`),
    );
    return [
      showConditions(conditions, workload, ...times, notices, ...spare),
      failoverTable(failovers),
      ...warnings,
    ];
  },
  csv: { about: 'write one row per trial to this file', text: (result) => failoversCsv(result) },
  failures: ({ failovers }) =>
    failovers.flatMap((series) => {
      const failure = whatDoesNotHold(series);
      return failure === undefined ? [] : `${series.algorithm}, ${series.kind}: ${failure}`;
    }),
});
