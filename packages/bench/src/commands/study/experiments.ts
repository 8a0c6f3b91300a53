/** The experiments of `study`, as options of `run`. */

import { laggingKill, leaderKill } from '../../conditions/faults/faults.ts';
import type { Links } from '../../measurement/result.ts';
import type { FigureName } from '../../output/compare/comparison.ts';
import type { StoredRun } from '../../output/compare/read-result.ts';
import type { RunOptions } from '../../runner/run/plan.ts';

/** Each result names its experiment in `swept`, as if it were an option. */
export const experimentOf = ({ swept }: Pick<StoredRun, 'swept'>): string | undefined =>
  swept?.['experiment'];

/** One-way delays in milliseconds, for two nodes in each of two regions and one in a third. */
const regions = [
  [0, 1, 10, 10, 20],
  [1, 0, 10, 10, 20],
  [10, 10, 0, 1, 15],
  [10, 10, 1, 0, 15],
  [20, 20, 15, 15, 0],
];

/** Both algorithms get the same rate, so that their followers lag by the same amount. */
const failover = {
  clients: [4_096],
  ratePerSecond: 2_000,
  payloadBytes: 2_048,
  keys: 100,
  warmUpMs: 500,
  durationMs: 2_000,
} satisfies Partial<RunOptions>;

const experiments: Readonly<Record<string, Partial<RunOptions>>> = {
  steady: { clients: [1, 64, 1_024] },
  failover: { ...failover, faults: [leaderKill], durationMs: 1_000 },
  lagging: { ...failover, faults: [laggingKill] },
  regions: {
    nodes: regions.length,
    linkDelayMs: regions,
    acceptQuorums: [3, 2],
    warmUpMs: 500,
    durationMs: 1_500,
  },
};

/** @param isQuick makes the runs too short to measure anything well */
export function experimentOptions(seed: number, isQuick: boolean, links: Links = {}): RunOptions[] {
  return Object.entries(experiments).map(([experiment, changes]) => ({
    algorithms: ['raft', 'multi-paxos'],
    nodes: 3,
    storage: 'disk',
    clients: [64],
    ratePerSecond: undefined,
    warmUpMs: 1_000,
    durationMs: 1_000,
    payloadBytes: 16,
    keys: 1_000,
    reads: 0,
    compareAndSets: 0,
    consistency: 'linearizable',
    timeoutMs: 5_000,
    faults: [],
    verify: false,
    historyFile: undefined,
    limit: false,
    seed,
    swept: { experiment },
    ...(changes.linkDelayMs !== undefined && links),
    ...changes,
    ...(isQuick && { warmUpMs: 0, durationMs: 500, ratePerSecond: changes.ratePerSecond && 200 }),
  }));
}

const steadyFigures: readonly FigureName[] = [
  'throughputPerSecond',
  'p50Ms',
  'p99Ms',
  'messagesPerOperation',
  'bytesPerOperation',
  'syncsPerOperation',
];

/** The figures are chosen before the measurement, or the correction for their number would mean nothing. */
export function isStudied(figure: FigureName, { faults }: StoredRun): boolean {
  return faults.length > 0 ? figure === 'gapMs' : steadyFigures.includes(figure);
}
