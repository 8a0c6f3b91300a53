/** Jobs on a simulated cluster: the real state machine, client and worker actor, with tasks that take virtual time. */
import { basename } from 'node:path';
import { pause } from '@quorate/core/internal';
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { runAttempt } from '../../src/compute/attempt.ts';
import { NodeFiles } from '../../src/compute/node-files.ts';
import { simulatedRunner } from '../../src/compute/process/simulated-runner.ts';
import { defineWorkerActor, workersName } from '../../src/compute/worker-actor.ts';
import {
  blockActor,
  blockActorName,
  defineTask,
  Jobs,
  type JobsOptions,
  serviceStateMachines,
  type TaskContext,
} from '../../src/index.ts';

export interface SimulatedTaskContext extends TaskContext {
  readonly node: string;
  /** By the clock of the node, which stands still while that is paused. Ends early when the signal aborts. */
  sleep(durationMs: number): Promise<void>;
}

export interface SimulatedJobs {
  readonly cluster: WorkloadCluster;
  /** With two tasks at a time on each node. */
  open(options?: JobsOptions, client?: Parameters<typeof Jobs.open>[0]): Promise<Jobs>;
  /** Gives the module that stands for this code. */
  task<In>(run: (input: In, context: SimulatedTaskContext) => unknown): URL;
  until(holds: () => boolean): Promise<void>;
}

export type Circumstances = Pick<
  ClusterSimulationOptions,
  'algorithm' | 'seed' | 'faults' | 'calm' | 'tuning' | 'stateMachines'
>;

/** For states of megabytes. */
export const largeTuning = {
  snapshotEveryBytes: 2 ** 21,
  snapshotChunkBytes: 2 ** 18,
  segmentBytes: 2 ** 22,
};

export async function simulateJobs(
  circumstances: Circumstances,
  run: (simulated: SimulatedJobs) => Promise<void>,
): Promise<void> {
  const tasks: ((input: never, context: SimulatedTaskContext) => unknown)[] = [];
  const workers = defineWorkerActor((actor) =>
    simulatedRunner((module, input, host) => {
      const { node, clock } = actor;
      const task = defineTask((given: never, context) =>
        tasks[Number(basename(module))]?.(given, {
          ...context,
          node,
          sleep: (durationMs) => pause(clock, durationMs, context.signal),
        }),
      );
      return runAttempt(task, input, {
        ...host,
        read: (path, range) => new NodeFiles(actor).read(path, range, host.signal),
      });
    }),
  );
  const options = {
    ...circumstances,
    stateMachines: { ...serviceStateMachines, ...circumstances.stateMachines },
    actors: { [workersName]: workers, [blockActorName]: blockActor },
  };
  await simulateCluster(options, (cluster) =>
    run({
      cluster,
      open: (given = {}, client = cluster) =>
        Jobs.open(client, { concurrency: 2, timeoutMs: 120_000, ...given }),
      task: (code) => new URL(String(tasks.push(code) - 1), import.meta.url),
      async until(holds) {
        const untilMs = cluster.clock.nowMs() + 120_000;
        while (!holds()) {
          if (cluster.clock.nowMs() > untilMs) throw new Error(`it never held that ${holds}`);
          await cluster.sleep(20);
        }
      },
    }),
  );
}
