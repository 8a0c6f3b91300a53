/** `quorate-bench failover`: how long a cluster under load is without a leader, over many trials. */

import { optionInvalid } from '@quorate/core';
import { Option } from 'commander';
import { algorithmName, quorumWarnings } from '../../conditions/algorithm-names.ts';
import { linkNotes } from '../../conditions/latency/link-options.ts';
import { hasPeerDownHints } from '../../conditions/machines.ts';
import { simulationNotes } from '../../conditions/simulated.ts';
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
import { failoverKinds, regionKind } from './trial.ts';

interface FailoverFlags extends OutageFlags {
  readonly kind: string[];
  readonly trials: number;
  readonly hint: boolean;
}

const kindNames = failoverKinds.map(({ name }) => name);

const notes = `
The cluster runs under load, by default on real threads. Each trial removes the
leader at a random point in the heartbeat interval, and measures the time
from requesting the fault to the first write acknowledged by a new leader. For a
transfer, it measures the longest gap between two acknowledgements. The next
trial starts when the old leader is back and all nodes have caught up.

For reliable figures, use --trials 500. All four kinds then take about 15
minutes per algorithm on an idle machine, much of it spent restarting nodes.

${variantNotes}

${checkNotes}

${linkNotes}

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
      `how the leader is lost: ${kindNames.join(', ')}, or with --round-trips its whole ${regionKind.name}`,
      list(oneOf([...kindNames, regionKind.name])),
      kindNames.join(','),
    ),
    option('--trials <count>', 'trials per algorithm and kind', count(1, 100_000), '50'),
    new Option(
      '--no-hint',
      "do not notify the other nodes when the leader's thread exits, so that they must wait for a timeout",
    ),
    ...outageOptions('64'),
  ],
  async measure(flags: FailoverFlags, onProgress, command) {
    const { algorithm: algorithms, trials } = flags;
    const settings = await outageSettings(flags, command);
    const peerDownHints = flags.hint && hasPeerDownHints(settings);
    const kinds = [...failoverKinds, regionKind].filter(({ name }) => flags.kind.includes(name));
    if (kinds.includes(regionKind) && settings.regions === undefined)
      throw optionInvalid('--kind', regionKind.name, 'only with --round-trips');
    const options = { ...settings, algorithms, kinds, trials, peerDownHints };
    const spareFollowers = algorithms.map((one) => hasSpareFollowers(one, options)).includes(true);
    for (const algorithm of algorithms) {
      requireQuorum({ ...options.layout, ...quorumOptionOf(algorithm) });
      requireLease({ ...settings, algorithm, consistency: steadyLoad.consistency });
    }
    const failovers = await measureFailovers(options, onProgress);
    return {
      seed: options.seed,
      conditions: { ...conditionsOf(options), peerDownHints, spareFollowers },
      failovers,
    };
  },
  tables({ conditions, failovers }, { algorithm }) {
    const notices = conditions.peerDownHints ? 'peer-down notices' : 'no peer-down notices';
    const spare = conditions.spareFollowers ? ['spare followers'] : [];
    const warnings = algorithm.flatMap((one) =>
      quorumWarnings(one).map((line) => `${algorithmName(one)}: ${line}`),
    );
    return [
      showConditions(conditions, failovers[0]?.workload, notices, ...spare),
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
