/** The worker of a `Jobs` that was opened with `work`. It runs in the caller's thread, so its process need not be a member. */
import type { ActorSource } from '@quorate/consensus';
import { environmentOf, type OwnProcess } from '@quorate/consensus/internal';
import { inTime, silentLog } from '@quorate/core';
import { handBackMsMax } from './draining.ts';
import { ThreadPool } from './thread-pool.ts';
import { WorkerLoop } from './worker-loop.ts';
import type { WorkerSettings } from './worker-settings.ts';

/** By the signal `stopped` of their cluster. */
const running = new WeakMap<AbortSignal, Set<ProcessWorker>>();

export function stopProcessWorkers({ stopped }: OwnProcess): Promise<void>[] {
  return [...(running.get(stopped) ?? [])].map((worker) => worker.close(0));
}

export class ProcessWorker {
  readonly #cluster: ActorSource;
  readonly #loop: WorkerLoop;

  static async start(
    cluster: ActorSource,
    settings: WorkerSettings,
    queues: readonly string[],
  ): Promise<ProcessWorker> {
    const warn = (line: string, error?: string): void =>
      environmentOf(cluster).warn(error === undefined ? line : `${line}: ${error}`);
    const log = {
      ...silentLog,
      warn: (line: string, fields?: { error?: unknown }) => warn(line, String(fields?.error)),
    };
    const newRunner = () => new ThreadPool({ cluster, clock: cluster.clock, log }, settings);
    return new ProcessWorker(cluster, new WorkerLoop({ cluster, settings, queues, newRunner, warn }));
  }

  private constructor(cluster: ActorSource, loop: WorkerLoop) {
    this.#cluster = cluster;
    this.#loop = loop;
    running.set(cluster.stopped, (running.get(cluster.stopped) ?? new Set<ProcessWorker>()).add(this));
  }

  /** Resolves when it has handed back its tasks, or has had the time for it. */
  async close(drainMs: number): Promise<void> {
    this.#loop.drain(drainMs);
    await inTime(this.#cluster.clock, drainMs + handBackMsMax, this.#loop.drained(), () => undefined);
    this.#loop.stop();
    running.get(this.#cluster.stopped)?.delete(this);
  }
}
