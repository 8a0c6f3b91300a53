/** The options of a plain `run` of the workload `register`. */
import type { RunOptions } from '../../../src/runner/run/plan.ts';

export const registerOptions: RunOptions = {
  algorithms: ['raft'],
  nodes: 3,
  storage: 'disk',
  clients: [64],
  ratePerSecond: undefined,
  durationMs: 10_000,
  payloadBytes: 16,
  keys: 1_000,
  reads: 0.5,
  compareAndSets: 0,
  consistency: 'linearizable',
  timeoutMs: 5_000,
  faults: [],
  seed: 1,
  verify: true,
  historyFile: undefined,
  limit: false,
};
