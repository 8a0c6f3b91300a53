/** Jobs on a simulated cluster: the real state machine, client and worker actor, with tasks that take virtual time. */
import { basename } from 'node:path';
import type { Clock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import {
  blockActor,
  blockActorName,
  defineTask,
  Jobs,
  type JobsOptions,
  serviceStateMachines,
  type TaskContext,
} from '../../src/index.ts';
import { EventLoopRunner } from '../../src/jobs/event-loop/event-loop-runner.ts';
import { defineWorkerActor, workersName } from '../../src/jobs/worker-actor.ts';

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
> & {
  /** With `false`, three client processes run the tasks on their event loops, and a task's `node` names one of them. */
  readonly threads?: boolean;
};

/** A test defines its tasks after `open`, so `modules` has room for this many. */
const tasksMax = 20;

/** For states of megabytes. */
export const largeTuning = {
  snapshotEveryBytes: 2 ** 21,
  snapshotChunkBytes: 2 ** 18,
  segmentBytes: 2 ** 22,
};

export async function simulateJobs(
  { threads = true, ...circumstances }: Circumstances,
  run: (simulated: SimulatedJobs) => Promise<void>,
): Promise<void> {
  const tasks: ((input: never, context: SimulatedTaskContext) => unknown)[] = [];
  const urlOf = (index: number): URL => new URL(String(index), import.meta.url);
  const taskAt = (index: number, node: string, clock: Clock) =>
    defineTask((given: never, context) =>
      tasks[index]?.(given, {
        ...context,
        node,
        sleep: (durationMs) => pause(clock, durationMs, context.signal),
      }),
    );
  const workers = defineWorkerActor(
    (actor) =>
      new EventLoopRunner(actor, (module) => taskAt(Number(basename(module)), actor.node, actor.clock)),
  );
  const startProcess = (cluster: WorkloadCluster, name: string, given: JobsOptions): Promise<Jobs> => {
    const client = cluster.addClient(name);
    const modules = Array.from({ length: tasksMax }, (_, at) => [
      urlOf(at).href,
      taskAt(at, name, client.clock),
    ]);
    return Jobs.open(client, { ...given, threads: false, modules: Object.fromEntries(modules) });
  };
  let processes: Promise<unknown> | undefined;
  const options = {
    ...circumstances,
    stateMachines: { ...serviceStateMachines, ...circumstances.stateMachines },
    actors: { [workersName]: workers, [blockActorName]: blockActor },
  };
  await simulateCluster(options, (cluster) =>
    run({
      cluster,
      async open(given = {}, client = cluster) {
        const all = { concurrency: 2, timeoutMs: 120_000, ...given };
        if (threads) return Jobs.open(client, all);
        processes ??= Promise.all(['x', 'y', 'z'].map((name) => startProcess(cluster, name, all)));
        await processes;
        return Jobs.open(client, { work: [], ...all });
      },
      task: (code) => urlOf(tasks.push(code) - 1),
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
