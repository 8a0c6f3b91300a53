/** Runs any workload against any state machine, in virtual time and under the faults of a seed. */

import type { StateMachineDefinition } from '@quorate/consensus';
import type { AnyDefinition } from '@quorate/consensus/internal';
import { messageOf, optionInvalid } from '@quorate/core';
import { loadAlgorithm } from '../algorithms.ts';
import type { StrikeCounts } from '../cluster/fault-injector.ts';
import type { FaultCounts } from '../cluster/simulated-cluster.ts';
import type { NetworkCounts } from '../cluster/simulated-network.ts';
import { type ClusterSimulationOptions, checkOptions } from './options.ts';
import { WorkloadCluster } from './workload-cluster.ts';
import { WorkloadRun } from './workload-run.ts';

/** What happened in a run in which all held. */
export interface ClusterSimulationResult<Value> {
  /** What the workload returned. */
  readonly value: Value;
  readonly virtualMs: number;
  /** Over all groups. */
  readonly leaderChanges: number;
  readonly faults: FaultCounts & NetworkCounts;
  readonly strikes: StrikeCounts;
  /** Equal for equal runs. */
  readonly traceChecksum: string;
  readonly trace: string;
}

/** A workload threw or hung, or an invariant was broken. The message names the seed; `cause` is the original error. */
export class SimulationFailure extends Error {
  override readonly name = 'SimulationFailure';
  readonly #trace: string;

  constructor(message: string, cause: unknown, trace: string) {
    super(message, { cause });
    this.#trace = trace;
  }

  /** What happened before: the last lines, or all with `keepTrace`. */
  get trace(): string {
    return this.#trace;
  }
}

/**
 * Starts a cluster and runs `workload` on it, with the safety properties checked after every step. Then all faults end,
 * and the replicas have to come to the same state. The workload may wait only for what the cluster gives it: real timers
 * and I/O do not run meanwhile.
 *
 * @throws SimulationFailure
 * @throws CodedError ERR_OPTION_INVALID, ERR_MODULE_INVALID
 */
export async function simulateCluster<Value, D extends AnyDefinition = StateMachineDefinition>(
  options: ClusterSimulationOptions<D>,
  workload: (cluster: WorkloadCluster<D>) => Promise<Value>,
): Promise<ClusterSimulationResult<Value>> {
  checkOptions(options);
  if (typeof workload !== 'function') throw optionInvalid('workload', workload, 'an async function');
  const { name } = await loadAlgorithm(options.algorithm ?? 'raft');
  const run = new WorkloadRun(options);
  const { time, trace } = run;
  try {
    await run.start();
    const cluster = new WorkloadCluster<D>(run);
    const outcome = workload(cluster);
    let isOver = false;
    void Promise.allSettled([outcome]).then(() => {
      isOver = true;
    });
    run.startSeededFaults();
    await run.runUntil(() => isOver, options.virtualMsMax ?? 600_000, 'the workload did not end');
    const value = await outcome;
    cluster.faults.stop();
    await run.finish();
    return {
      value,
      virtualMs: time.nowMs,
      leaderChanges: run.leaderChanges,
      faults: { ...run.cluster.counts, ...run.cluster.network.counts() },
      strikes: run.injector.counts,
      traceChecksum: trace.checksum,
      trace: trace.text(),
    };
  } catch (error) {
    const where = `${name}, seed ${options.seed}, at ${Math.round(time.nowMs)} ms`;
    throw new SimulationFailure(`${where}: ${messageOf(error)}`, error, trace.text());
  }
}
