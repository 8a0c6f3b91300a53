/** Starts a worker whenever there are tasks. While there are none it has only waiting queries, and no lease or thread. */
import type { GroupSource } from '@quorate/consensus';
import { CodedError, hasCode, messageOf } from '@quorate/core';
import { Call } from '../client/call.ts';
import { repeat } from '../client/repeat.ts';
import { openRoot } from '../shard/layout.ts';
import { keepPlanning } from './queue/cron.ts';
import type { TaskRunner } from './task-runner.ts';
import { Wakeup } from './wakeup.ts';
import { readyQueryOf, Worker, type WorkerParts } from './worker.ts';

export interface WorkerLoopParts extends Omit<WorkerParts, 'root' | 'runner' | 'stopped'> {
  readonly cluster: GroupSource;
  readonly newRunner: () => TaskRunner;
}

const retryAfterMs = 250;

export class WorkerLoop {
  readonly #parts: WorkerLoopParts;
  readonly #life: Call;
  readonly #changed = new Wakeup();
  #isDrained = false;
  #worker: Worker | undefined;

  constructor(parts: WorkerLoopParts) {
    this.#parts = parts;
    this.#life = new Call(parts.cluster.clock, {}).endsWith(parts.cluster.stopped);
    void this.#serve();
  }

  /** Whether it has yet to hand back its tasks. */
  get isDraining(): boolean {
    return this.#worker?.isDraining === true;
  }

  endWhenIdle(): void {
    this.#worker?.endWhenIdle();
  }

  /** See `Worker.drain`. It takes no tasks until `resume`. */
  drain(drainMs: number): void {
    this.#isDrained = true;
    this.#worker?.drain(drainMs);
  }

  async drained(): Promise<void> {
    while (this.isDraining) await this.#changed.changed();
  }

  resume(): void {
    this.#isDrained = false;
    this.#changed.wake();
  }

  stop(): void {
    this.#life.abort(new CodedError('ERR_STOPPED', 'the worker has stopped', {}));
    this.#changed.wake();
  }

  async #serve(): Promise<void> {
    using call = this.#life;
    const { cluster, queues, newRunner, warn } = this.#parts;
    let planning: Promise<void> | undefined;
    const retrying = {
      clock: cluster.clock,
      signal: call.signal,
      warn,
      report: (error: unknown) => warn('restarting the job worker after an error', messageOf(error)),
      retryAfterMs,
      retriesNotFound: true,
    };
    await repeat(retrying, async () => {
      const root = await openRoot(cluster, call);
      planning ??= keepPlanning(root, call, warn);
      if (queues?.length === 0) return await planning;
      await root.waitFor(readyQueryOf(queues), call);
      while (this.#isDrained && !call.signal.aborted) await this.#changed.changed();
      call.throwIfAborted();
      this.#worker = new Worker({ ...this.#parts, root, runner: newRunner(), stopped: call.signal });
      try {
        await this.#worker.work();
      } catch (error) {
        if (hasCode(error, 'ERR_LEASE_EXPIRED'))
          warn('the job worker has lost its lease, so its tasks run again', messageOf(error));
        throw error;
      } finally {
        this.#worker = undefined;
        this.#changed.wake();
      }
    });
  }
}
