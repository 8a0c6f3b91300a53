/** The worker of a `Jobs` that was opened with `work` or `threads: false`. It runs in the caller's thread, so its process need not be a member. */

import { environmentOf, type OwnProcess } from '@quorate/cluster/groups/environment';
import type { ActorSource } from '@quorate/cluster/groups/service-actor';
import { silentLog } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import { invalid } from '../format/limits.ts';
import { workflowTask } from '../format/queue-messages.ts';
import { handBackMsMax, OwnWorkers } from './draining.ts';
import { appTasks, asCompiled, ownCopies, type Replacements } from './event-loop/app-tasks.ts';
import { EventLoopRunner } from './event-loop/event-loop-runner.ts';
import { ThreadPool } from './thread-pool.ts';
import { WorkerLoop } from './worker-loop.ts';
import type { WorkerSettings } from './worker-settings.ts';

/** By the signal `stopped` of their cluster. */
const running = new WeakMap<AbortSignal, Set<ProcessWorker>>();
const starting = new WeakMap<AbortSignal, Set<WorkPlan>>();

export function stopProcessWorkers({ stopped }: OwnProcess): Promise<void>[] {
  return [...(running.get(stopped) ?? [])].map((worker) => worker.close(0));
}

/** Which jobs a worker takes, and where it runs them. */
export interface WorkPlan {
  /** Null for all. */
  readonly queues: readonly string[] | null;
  readonly threads: boolean;
  readonly replacements: Replacements;
}

/**
 * Checks that workers for `added` may start, and counts them as started until the result is disposed. The option `modules`
 * applies only to its own worker, so any other for the same queues would run the real task.
 * @throws CodedError ERR_OPTION_INVALID
 */
export function admitWorkers(cluster: ActorSource, added: WorkPlan): Disposable {
  const { process } = environmentOf(cluster);
  const admitted = starting.get(cluster.stopped) ?? new Set<WorkPlan>();
  const workers = [...(running.get(cluster.stopped) ?? [])].filter(({ takesTasks }) => takesTasks);
  const plans = [...admitted, ...workers.map(({ plan }) => plan)];
  if (process !== undefined && OwnWorkers.of(process).takeTasks)
    plans.push({ queues: null, threads: true, replacements: [] });
  if (plans.some((plan) => bypasses(plan, added) || bypasses(added, plan)))
    throw invalid(
      'modules',
      added.replacements.map(([url]) => url.href),
      'the same tasks in every worker of a queue. Close the other Jobs first, or pass work: [] or other queues to one of them',
      'a task that the option modules replaces, or that a test of embed may mock, would run for real, because another Jobs of this process takes the same queues',
    );
  starting.set(cluster.stopped, admitted.add(added));
  return { [Symbol.dispose]: () => void admitted.delete(added) };
}

function bypasses({ replacements, queues }: WorkPlan, other: WorkPlan): boolean {
  // The queue of a workflow is reserved, so no other worker takes its jobs.
  if ([...replacements, ...other.replacements].some(([url]) => url.href === workflowTask)) return false;
  const isHonored = ([wantedUrl, wanted]: Replacements[number]): boolean =>
    ownCopies.get(wanted)?.mayHaveMocks === false ||
    replacements.some(
      ([url, task]) =>
        asCompiled(url.href) === asCompiled(wantedUrl.href) &&
        (!ownCopies.has(task) || task.run === wanted.run),
    );
  if (other.replacements.every(isHonored)) return false;
  return (queues ?? other.queues)?.some((queue) => other.queues?.includes(queue) ?? true) ?? true;
}

export class ProcessWorker {
  readonly plan: WorkPlan;
  readonly loop: WorkerLoop;
  takesTasks = true;
  readonly #cluster: ActorSource;

  constructor(cluster: ActorSource, settings: WorkerSettings, plan: WorkPlan) {
    const warn = (line: string, error?: unknown): void =>
      environmentOf(cluster).warn(error === undefined ? line : `${line}: ${error}`);
    const log = {
      ...silentLog,
      warn: (line: string, fields?: { error?: unknown }) => warn(line, fields?.error),
    };
    const host = { cluster, clock: cluster.clock, log };
    const runner = plan.threads
      ? new ThreadPool(host, settings)
      : new EventLoopRunner(
          host,
          appTasks(cluster, plan.replacements, settings.root),
          environmentOf(cluster).simulation,
        );
    this.plan = plan;
    this.#cluster = cluster;
    this.loop = new WorkerLoop({ cluster, settings, queues: plan.queues, runner, warn });
    running.set(cluster.stopped, (running.get(cluster.stopped) ?? new Set<ProcessWorker>()).add(this));
  }

  /** Resolves when it has handed back its tasks, or has had the time for it. */
  async close(drainMs: number): Promise<void> {
    this.takesTasks = false;
    this.loop.drain(drainMs);
    await inTime(this.#cluster.clock, drainMs + handBackMsMax, this.loop.drained(), () => undefined);
    this.loop.stop();
    running.get(this.#cluster.stopped)?.delete(this);
  }
}
