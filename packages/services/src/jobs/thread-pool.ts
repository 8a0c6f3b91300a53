/** Runs attempts in a piscina pool beside a node, one at a time in each thread. `task-thread.ts` is the thread's side. */
import { EventEmitter } from 'node:events';
import { MessagePort, type Worker } from 'node:worker_threads';
import { environmentOf } from '@quorate/cluster/groups/environment';
import { GuardedPool } from '@quorate/cluster/platform/guarded-pool';
import { messageOf, type Timer } from '@quorate/core';
import { blameShortage, heapLimitsOf, pause, shortageIn, shortagePauseMs } from '@quorate/core/internal';
import type { Outcome } from '../format/job-messages.ts';
import { ownCopyOf, type StoredValue } from '../format/value.ts';
import { failureOfThrown } from './failure.ts';
import { requireInsideRoot } from './module-path.ts';
import { NodeFiles, type TaskHost } from './node-files.ts';
import { sendBytes } from './ports/byte-port.ts';
import { Series, type ThreadAnswer } from './ports/series.ts';
import { graceMs, type RunningAttempt, type TaskInput, type TaskRunner } from './task-runner.ts';
import type { ThreadMessage, ThreadOrder } from './task-thread.ts';
import type { WorkerSettings } from './worker-settings.ts';

interface Run {
  readonly onProgress: (value: StoredValue, at: number) => void;
  readonly onBegin: (() => void) | undefined;
  readonly endThread: () => void;
  /** The place of the task that began last. It is 0 until the series is cut. */
  at: number;
  /** To the signal of the latest task that has looked at its own. */
  listener?: { readonly at: number; readonly port: MessagePort };
  grace?: Timer;
  /** What the thread reported when it asked to be ended. */
  outcome?: Outcome | undefined;
}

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
  readonly #pool = new GuardedPool<ThreadOrder, ThreadAnswer>(
    (options, Pool) =>
      new Pool({
        ...options,
        filename: new URL('../../task-entry.cjs', import.meta.url).href,
        maxThreads: this.#settings.concurrency,
        resourceLimits: heapLimitsOf(this.#settings.heapMiB),
      })
        .on('message', (message: ThreadMessage | undefined) => this.#receive(message))
        .on('error', (error: unknown) => this.#warn(error)),
    { keepsLastThread: true },
  );
  #lastRun = 0;

  constructor(context: TaskHost, settings: WorkerSettings) {
    this.#context = context;
    this.#settings = settings;
    this.#files = new NodeFiles(context);
  }

  start(
    module: string,
    inputs: readonly TaskInput[],
    onProgress: Run['onProgress'],
    onBegin?: () => void,
  ): RunningAttempt {
    try {
      // The caller has checked this too, but any client can write a path into the log.
      if (!environmentOf(this.#context.cluster).sharesPaths) requireInsideRoot(module);
    } catch (error) {
      const outcome = Promise.resolve<Outcome>(['invalid', failureOfThrown(error)]);
      return { outcome, cut: () => [], abort: () => undefined };
    }
    const signal = new EventEmitter();
    const endThread = (): void => this.#endThread(signal, module);
    const run: Run = { onProgress, onBegin, endThread, at: 0 };
    const series = inputs.length > 1 ? new Series() : undefined;
    let earlier: Outcome[] | undefined;
    const cut = (): Outcome[] => {
      earlier ??= (series?.cut() ?? []).map((answer) => outcomeOf(answer, run, run.at++));
      return earlier;
    };
    const order: ThreadOrder = {
      run: ++this.#lastRun,
      module,
      // A view would take the whole message that it is part of to the thread.
      inputs: inputs.map(({ input }) => ownCopyOf(input)),
      jobIds: inputs.map(({ jobId }) => jobId),
      traces: inputs.map(({ trace }) => trace),
      traceparent: inputs[0]?.span?.traceparent,
      series: series?.link,
      root: this.#settings.root,
      appRoot: this.#settings.appRoot,
      isTimed: onBegin !== undefined,
      hasBegun: new Int32Array(new SharedArrayBuffer(4)),
    };
    return {
      outcome: this.#run(order, run, signal).then((answer) => {
        const at = cut().length;
        series?.close();
        return answer && outcomeOf(answer, run, at);
      }),
      cut,
      abort: (cause) => {
        if (run.listener?.at !== run.at) return endThread();
        run.listener.port.postMessage(cause);
        run.grace ??= this.#context.clock.after(graceMs, endThread);
      },
    };
  }

  close(): Promise<void> {
    return this.#pool.close();
  }

  #endThread(signal: EventEmitter, module: string): void {
    const before = this.#pool.threads;
    signal.emit('abort');
    const after = new Set(this.#pool.threads);
    for (const thread of before.filter((one) => !after.has(one)))
      ending.set(
        thread.once('exit', () => ending.delete(thread)),
        module,
      );
  }

  /** @returns undefined if the order has not begun for lack of descriptors or threads, which is no failure of its task */
  async #run(order: ThreadOrder, run: Run, signal: EventEmitter): Promise<ThreadAnswer | undefined> {
    this.#runs.set(order.run, run);
    try {
      return await this.#pool.run(order, order.series === undefined ? [] : [order.series.port], signal);
    } catch (error) {
      const outcome = run.outcome ?? ['fail', failureOfThrown(error)];
      const cause = run.outcome === undefined || outcome[0] === 'complete' ? error : outcome[1].message;
      if (Atomics.load(order.hasBegun, 0) === 1 || !blameShortage(cause))
        return { outcome, progress: undefined };
    } finally {
      this.#runs.delete(order.run);
      run.grace?.cancel();
      run.listener?.port.close();
    }
    await pause(this.#context.clock, shortagePauseMs);
    return undefined;
  }

  #warn(error: unknown): void {
    // The health reports a shortage, which would otherwise cause a warning at each retry.
    if (shortageIn(error) !== undefined) return;
    this.#context.log.warn('a task thread failed while it was not running a task', {
      error: messageOf(error),
    });
  }

  /** The code of a task can send anything here. */
  #receive(message: ThreadMessage | undefined): void {
    if (message?.type === 'progress') {
      const run = this.#runs.get(message.run);
      if (run !== undefined && message.at >= run.at) run.onProgress(message.value, message.at);
    } else if (message?.type === 'begin') this.#runs.get(message.run)?.onBegin?.();
    else if (message?.type === 'end-thread') {
      const run = this.#runs.get(message.run);
      if (run === undefined) return;
      run.outcome = message.outcome;
      run.endThread();
    } else if (message?.type === 'read' && message.port instanceof MessagePort)
      sendBytes(message.port, (signal) => this.#files.read(message.path, message.range, signal));
    else if (message?.type === 'listen' && message.port instanceof MessagePort) {
      const run = this.#runs.get(message.run);
      if (run === undefined) return message.port.close();
      run.listener?.port.close();
      run.listener = { at: message.at, port: message.port };
    }
  }
}

function outcomeOf({ outcome, progress }: ThreadAnswer, run: Run, at: number): Outcome {
  if (progress !== undefined) run.onProgress(progress, at);
  return outcome;
}
