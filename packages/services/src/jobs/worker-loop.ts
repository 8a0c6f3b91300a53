/** Starts a worker whenever there are tasks. While there are none it has only waiting queries, and no lease. */
import { CodedError, hasCode, messageOf, type Timer } from '@quorate/core';
import { RareWarnings } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import { repeat } from '../client/repeat.ts';
import { openRoot } from '../shard/layout.ts';
import { keepPlanning } from './queue/cron.ts';
import { Wakeup } from './wakeup.ts';
import { readyQueryOf, Worker, type WorkerParts } from './worker.ts';

export type WorkerLoopParts = Omit<WorkerParts, 'root' | 'stopped' | 'failures' | 'holds'>;

const retryAfterMs = 250;
/** An occasional job finds its module loaded and its connections open, because the last thread stays for so long. */
const threadKeptMs = 600_000;

export class WorkerLoop {
  readonly #parts: WorkerLoopParts;
  readonly #life: Call;
  readonly #changed = new Wakeup();
  #isDrained = false;
  #worker: Worker | undefined;
  /** Whether a thread stays after the present worker. */
  #keepsThread = true;
  /** Set while there is no worker, and a thread may have stayed. */
  #keptThread: Timer | undefined;
  #isEndingThreads = false;

  constructor(parts: WorkerLoopParts) {
    this.#parts = parts;
    this.#life = new Call(parts.cluster.clock, {}).endsWith(parts.cluster.stopped);
    void this.#serve();
  }

  /** Whether it has yet to hand back its tasks, or to end its threads. */
  get isDraining(): boolean {
    return this.#worker?.isDraining === true || this.#isEndingThreads;
  }

  endWhenIdle(): void {
    this.#keepsThread = false;
    this.#worker?.endWhenIdle();
    if (this.#keptThread !== undefined) void this.#endThreads();
  }

  /** See `Worker.drain`. It takes no tasks until `resume`. */
  drain(drainMs: number): void {
    this.#isDrained = true;
    this.endWhenIdle();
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
    const { cluster, queues, warn } = this.#parts;
    const failures = new RareWarnings(cluster.clock, warn);
    const holds = new RareWarnings(cluster.clock, warn);
    let planning: Promise<void> | undefined;
    const retrying = {
      clock: cluster.clock,
      signal: call.signal,
      warn,
      reportCause(error: unknown): void {
        // A lost lease has its own warning.
        if (!hasCode(error, 'ERR_LEASE_EXPIRED'))
          warn('restarting the job worker after an error', messageOf(error));
      },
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
      await this.#work(new Worker({ ...this.#parts, root, failures, holds, stopped: call.signal }));
    });
    await this.#endThreads();
  }

  async #work(worker: Worker): Promise<void> {
    const { cluster, warn } = this.#parts;
    this.#keptThread?.cancel();
    this.#keptThread = undefined;
    this.#keepsThread = true;
    this.#worker = worker;
    try {
      await worker.work();
    } catch (error) {
      if (hasCode(error, 'ERR_LEASE_EXPIRED'))
        warn('the job worker has lost its lease, so its tasks run again', this.#causeOfLoss(worker, error));
      throw error;
    } finally {
      this.#worker = undefined;
      if (this.#keepsThread)
        this.#keptThread = cluster.clock.after(threadKeptMs, () => void this.#endThreads());
      else await this.#endThreads();
    }
  }

  #causeOfLoss({ blockedMs }: Worker, error: unknown): string {
    if (blockedMs === 0) return messageOf(error);
    const { ttlMs, concurrency } = this.#parts.settings;
    return (
      `its event loop was blocked for ${blockedMs} ms. Raise ttlMs (now ${ttlMs}). With threads: false, the computations ` +
      `of all running tasks add up, so you can also lower concurrency (now ${concurrency})`
    );
  }

  async #endThreads(): Promise<void> {
    const { runner, warn } = this.#parts;
    this.#keptThread?.cancel();
    this.#keptThread = undefined;
    this.#isEndingThreads = true;
    await runner
      .close()
      .catch((error: unknown) => warn('a task thread could not be ended', messageOf(error)));
    this.#isEndingThreads = false;
    this.#changed.wake();
  }
}
