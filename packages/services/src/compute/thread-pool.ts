/** Runs attempts in a piscina pool beside a node, each alone in its thread. `task-thread.ts` is the thread's side. */
import { EventEmitter } from 'node:events';
import { MessagePort, type Worker } from 'node:worker_threads';
import { messageOf, type Timer } from '@quorate/core';
import { heapLimitsOf } from '@quorate/core/internal';
import { Piscina } from 'piscina';
import type { Outcome } from '../job-messages.ts';
import { ownCopyOf, type StoredValue } from '../value.ts';
import { sendBytes } from './byte-port.ts';
import { failureOfThrown } from './failure.ts';
import { requireInsideRoot } from './module-path.ts';
import { NodeFiles, type TaskHost } from './node-files.ts';
import { threadFlagsOf } from './process/thread-flags.ts';
import type { RunningAttempt, TaskRunner } from './task-runner.ts';
import type { ThreadAnswer, ThreadMessage, ThreadOrder } from './task-thread.ts';
import type { WorkerSettings } from './worker-settings.ts';

interface Run {
  readonly onProgress: (value: StoredValue) => void;
  readonly onBegin: (() => void) | undefined;
  readonly endThread: () => void;
  /** To the signal of the task, if it has looked at that. */
  port?: MessagePort;
  grace?: Timer;
}

/** How long an aborted task can keep running before its thread is terminated. */
const graceMs = 1_000;
const idleThreadMs = 5_000;

/** The modules of the tasks whose threads were terminated and have not exited. They can outlast their pool. */
const ending = new Map<Worker, string>();

/** A thread in a synchronous call such as `execSync` exits only when that call returns, and its node cannot exit before. */
export function tasksWithEndingThreads(): string[] {
  return [...ending.values()];
}

export class ThreadPool implements TaskRunner {
  readonly #context: TaskHost;
  readonly #settings: WorkerSettings;
  readonly #files: NodeFiles;
  readonly #runs = new Map<number, Run>();
  #pool: Piscina<ThreadOrder, ThreadAnswer> | undefined;
  #lastRun = 0;

  constructor(context: TaskHost, settings: WorkerSettings) {
    this.#context = context;
    this.#settings = settings;
    this.#files = new NodeFiles(context);
  }

  start(
    module: string,
    input: StoredValue,
    onProgress: Run['onProgress'],
    onBegin?: () => void,
  ): RunningAttempt {
    try {
      // The caller has checked this too, but any client can write a path into the log.
      if (this.#context.isNetworked) requireInsideRoot(module);
    } catch (error) {
      return { outcome: Promise.resolve(['invalid', failureOfThrown(error)]), abort: () => undefined };
    }
    const signal = new EventEmitter();
    const endThread = (): void => this.#endThread(signal, module);
    const run: Run = { onProgress, onBegin, endThread };
    return {
      // A view would take the whole message that it is part of to the thread.
      outcome: this.#run(
        {
          run: ++this.#lastRun,
          module,
          input: ownCopyOf(input),
          root: this.#settings.root,
          appRoot: this.#settings.appRoot,
          isTimed: onBegin !== undefined,
        },
        run,
        signal,
      ),
      abort: (cause) => {
        if (run.port === undefined) return endThread();
        run.port.postMessage(cause);
        run.grace ??= this.#context.clock.after(graceMs, endThread);
      },
    };
  }

  async close(): Promise<void> {
    const pool = this.#pool;
    this.#pool = undefined;
    await pool?.destroy();
  }

  #endThread(signal: EventEmitter, module: string): void {
    const before = this.#pool?.threads ?? [];
    signal.emit('abort');
    const after = new Set(this.#pool?.threads);
    for (const thread of before.filter((one) => !after.has(one)))
      ending.set(
        thread.once('exit', () => ending.delete(thread)),
        module,
      );
  }

  async #run(order: ThreadOrder, run: Run, signal: EventEmitter): Promise<Outcome> {
    this.#runs.set(order.run, run);
    try {
      this.#pool ??= this.#open();
      const { outcome, progress } = await this.#pool.run(order, { signal });
      if (progress !== undefined) run.onProgress(progress);
      return outcome;
    } catch (error) {
      return ['fail', failureOfThrown(error)];
    } finally {
      this.#runs.delete(order.run);
      run.grace?.cancel();
      run.port?.close();
    }
  }

  #open(): Piscina<ThreadOrder, ThreadAnswer> {
    const pool = new Piscina<ThreadOrder, ThreadAnswer>({
      filename: new URL('../../task-entry.cjs', import.meta.url).href,
      minThreads: 0,
      maxThreads: this.#settings.concurrency,
      idleTimeout: idleThreadMs,
      resourceLimits: heapLimitsOf(this.#settings.heapMiB),
      ...threadFlagsOf(process),
      // Otherwise a thread sleeps between tasks, and what one has left behind would run during the next.
      atomics: 'disabled',
      recordTiming: false,
    });
    pool.on('message', (message: ThreadMessage | undefined) => this.#receive(message));
    pool.on('error', (error: unknown) => {
      this.#context.log.warn('a task thread failed while it was not running a task', {
        error: messageOf(error),
      });
      // Piscina would keep the attempts that wait for a thread which could not start.
      if (pool.threads.length === 0 && this.#pool === pool) void this.close();
    });
    return pool;
  }

  /** The code of a task can send anything here. */
  #receive(message: ThreadMessage | undefined): void {
    if (message?.type === 'progress') this.#runs.get(message.run)?.onProgress(message.value);
    else if (message?.type === 'begin') this.#runs.get(message.run)?.onBegin?.();
    else if (message?.type === 'end-thread') this.#runs.get(message.run)?.endThread();
    else if (message?.type === 'read' && message.port instanceof MessagePort)
      sendBytes(message.port, (signal) => this.#files.read(message.path, message.range, signal));
    else if (message?.type === 'listen' && message.port instanceof MessagePort) {
      const run = this.#runs.get(message.run);
      if (run === undefined) message.port.close();
      else run.port = message.port;
    }
  }
}
