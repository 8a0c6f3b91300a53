/** The options for link delays and election timeouts, which depend on each other. */
import { defaultTuning } from '@quorate/consensus';
import { optionInvalid } from '@quorate/core';
import type { RunResult } from '../../measurement/result.ts';
import { option, rangeMs, time } from '../../platform/options.ts';
import { readLatency } from './read-latency.ts';

type ElectionTimes = NonNullable<RunResult['timeouts']>;

export interface ElectionFlags {
  readonly electionTimeout?: readonly [min: number, max: number];
  readonly heartbeat?: number;
}

export const latencyOption = () =>
  option('--latency <delay|matrix>', 'one-way delay between nodes, such as 20ms, or a matrix', readLatency);

export const electionOptions = () => [
  option(
    '--election-timeout <min-max>',
    'milliseconds without a heartbeat before a follower starts an election (default: 150-300)',
    (name, text) => rangeMs(name, text, { min: 10, max: 60_000 }),
  ),
  option('--heartbeat <time>', "interval between the leader's heartbeats (default: 50ms)", time(1, 30_000)),
];

/** @throws CodedError `ERR_OPTION_INVALID` */
export function electionTimes(flags: ElectionFlags, defaults: ElectionTimes = defaultTuning): ElectionTimes {
  const electionTimeoutMs = flags.electionTimeout ?? defaults.electionTimeoutMs;
  const heartbeatMs = flags.heartbeat ?? defaults.heartbeatMs;
  const [shortestMs] = electionTimeoutMs;
  if (heartbeatMs > shortestMs / 2) {
    const allowed = `at most half of the shortest election timeout (${shortestMs / 2}ms)`;
    throw optionInvalid('--heartbeat', `${heartbeatMs}ms`, allowed);
  }
  return { electionTimeoutMs, heartbeatMs };
}
