/** The worker of a `Jobs` that was opened with `work` or `threads: false`. It runs in the caller's thread, so its process need not be a member. */
import type { ActorSource } from '@quorate/consensus';
import { environmentOf, type OwnProcess } from '@quorate/consensus/internal';
import { inTime, silentLog } from '@quorate/core';
import { workflowTask } from '../format/queue-messages.ts';
import { handBackMsMax, OwnWorkers } from './draining.ts';
import { appTasks, asCompiled, type Replacements } from './event-loop/app-tasks.ts';
import { EventLoopRunner } from './event-loop/event-loop-runner.ts';
import { ThreadPool } from './thread-pool.ts';
import { WorkerLoop } from './worker-loop.ts';
import type { WorkerSettings } from './worker-settings.ts';

/** By the signal `stopped` of their cluster. */
const running = new WeakMap<AbortSignal, Set<ProcessWorker>>();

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

/** Called when workers have been started for `added`. The option `modules` applies only to its own worker. */
export function warnOfBypassedModules(cluster: ActorSource, added: WorkPlan): void {
  const { process, warn } = environmentOf(cluster);
  const plans = Array.from(running.get(cluster.stopped) ?? [], ({ plan }) => plan);
  if (process !== undefined && OwnWorkers.of(process).takeTasks)
    plans.push({ queues: null, threads: true, replacements: [] });
  if (plans.some((plan) => bypasses(plan, added) || bypasses(added, plan)))
    warn(
      'the option modules of Jobs.open does not apply to all jobs, because this process also has workers without it for the ' +
        'same queues. Pass threads: false and modules to every Jobs.open, or give each its own queues with the option work',
    );
}

function bypasses({ replacements, queues }: WorkPlan, other: WorkPlan): boolean {
  // The queue of a workflow is reserved, so no other worker takes its jobs.
  if ([...replacements, ...other.replacements].some(([url]) => url.href === workflowTask)) return false;
  const replaced = new Set(replacements.map(([url]) => asCompiled(url.href)));
  if (other.replacements.every(([url]) => replaced.has(asCompiled(url.href)))) return false;
  return (queues ?? other.queues)?.some((queue) => other.queues?.includes(queue) ?? true) ?? true;
}

export class ProcessWorker {
  readonly plan: WorkPlan;
  readonly loop: WorkerLoop;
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
          environmentOf(cluster).simulation?.noteTask,
        );
    this.plan = plan;
    this.#cluster = cluster;
    this.loop = new WorkerLoop({ cluster, settings, queues: plan.queues, runner, warn });
    running.set(cluster.stopped, (running.get(cluster.stopped) ?? new Set<ProcessWorker>()).add(this));
  }

  /** Resolves when it has handed back its tasks, or has had the time for it. */
  async close(drainMs: number): Promise<void> {
    this.loop.drain(drainMs);
    await inTime(this.#cluster.clock, drainMs + handBackMsMax, this.loop.drained(), () => undefined);
    this.loop.stop();
    running.get(this.#cluster.stopped)?.delete(this);
  }
}
