/**
 * Runs attempts in threads beside a node, one at a time in each. The worker limits its attempts, so each gets a thread at once.
 * `task-thread.ts` is the thread's side.
 */
import { MessagePort, type Worker } from 'node:worker_threads';
import { environmentOf } from '@quorate/consensus/internal';
import { messageOf, startThread, type Timer } from '@quorate/core';
import { blameShortage, heapLimitsOf, pause, shortagePauseMs } from '@quorate/core/internal';
import type { Outcome } from '../job-messages.ts';
import { ownCopyOf, type StoredValue } from '../value.ts';
import { failureOfThrown } from './failure.ts';
import { requireInsideRoot } from './module-path.ts';
import { NodeFiles, type TaskHost } from './node-files.ts';
import { sendBytes } from './ports/byte-port.ts';
import { Series, type ThreadAnswer } from './ports/series.ts';
import type { RunningAttempt, TaskInput, TaskRunner } from './task-runner.ts';
import type { ThreadMessage, ThreadOrder } from './task-thread.ts';
import type { WorkerSettings } from './worker-settings.ts';

interface Run {
  readonly onProgress: (value: StoredValue, at: number) => void;
  readonly onBegin: (() => void) | undefined;
  /** Set while it has a thread. */
  thread?: Worker | undefined;
  readonly module: string;
  readonly number: number;
  resolve?: (answer: ThreadAnswer) => void;
  reject?: (error: unknown) => void;
  /** The place of the task that began last. It is 0 until the series is cut. */
  at: number;
  /** To the signal of the latest task that has looked at its own. */
  listener?: { readonly at: number; readonly port: MessagePort };
  grace?: Timer;
  /** What the thread reported when it asked to be ended. */
  outcome?: Outcome | undefined;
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
  readonly #runs = new Map<Worker, Run>();
  /** With the timers that end them. */
  readonly #idle = new Map<Worker, Timer>();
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
    const run: Run = { onProgress, onBegin, module, number: ++this.#lastRun, at: 0 };
    const endThread = (): void => this.#endThread(run, new Error('the task was aborted'));
    const series = inputs.length > 1 ? new Series() : undefined;
    let earlier: Outcome[] | undefined;
    const cut = (): Outcome[] => {
      earlier ??= (series?.cut() ?? []).map((answer) => outcomeOf(answer, run, run.at++));
      return earlier;
    };
    const order: ThreadOrder = {
      run: run.number,
      module,
      // A view would take the whole message that it is part of to the thread.
      inputs: inputs.map(([input]) => ownCopyOf(input)),
      jobIds: inputs.map(([, jobId]) => jobId),
      series: series?.link,
      root: this.#settings.root,
      appRoot: this.#settings.appRoot,
      isTimed: onBegin !== undefined,
      hasBegun: new Int32Array(new SharedArrayBuffer(4)),
    };
    return {
      outcome: this.#run(order, run).then((answer) => {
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

  async close(): Promise<void> {
    await Promise.all([...this.#idle.keys()].map((thread) => this.#endIdle(thread)));
  }

  /** @returns undefined if the order has not begun for lack of descriptors or threads, which is no failure of its task */
  async #run(order: ThreadOrder, run: Run): Promise<ThreadAnswer | undefined> {
    try {
      return await new Promise<ThreadAnswer>((resolve, reject) => {
        // The latest comes first, so that the surplus after a burst ends.
        const thread = [...this.#idle.keys()].at(-1) ?? this.#newThread();
        thread.postMessage(order, order.series === undefined ? [] : [order.series.port]);
        this.#forget(thread);
        thread.ref();
        this.#runs.set(thread, Object.assign(run, { thread, resolve, reject }));
      });
    } catch (error) {
      const outcome = run.outcome ?? ['fail', failureOfThrown(error)];
      const cause = run.outcome === undefined || outcome[0] === 'complete' ? error : outcome[1].message;
      if (Atomics.load(order.hasBegun, 0) === 1 || !blameShortage(cause))
        return { outcome, progress: undefined };
    } finally {
      run.grace?.cancel();
      run.listener?.port.close();
    }
    await pause(this.#context.clock, shortagePauseMs);
    return undefined;
  }

  #newThread(): Worker {
    const thread = startThread(new URL('./task-thread.js', import.meta.url), {
      name: 'quorate-task',
      resourceLimits: heapLimitsOf(this.#settings.heapMiB),
    });
    const fail = (error: unknown): void => {
      const run = this.#runs.get(thread);
      if (run !== undefined) this.#endThread(run, error);
      this.#forget(thread);
    };
    thread.on('message', (message: ThreadMessage | undefined) => this.#receive(thread, message));
    thread.on('error', (error) => {
      if (this.#idle.has(thread))
        this.#context.log.warn('a task thread failed while it was not running a task', {
          error: messageOf(error),
        });
      fail(error);
    });
    return thread.on('exit', (code) => {
      fail(new Error(`worker exited with code: ${code}`));
      ending.delete(thread);
    });
  }

  #endThread(run: Run, error: unknown): void {
    const { thread } = run;
    if (thread === undefined) return;
    run.thread = undefined;
    this.#runs.delete(thread);
    ending.set(thread, run.module);
    void thread.terminate();
    run.reject?.(error);
  }

  #answered(thread: Worker, run: Run, answer: ThreadAnswer): void {
    run.thread = undefined;
    this.#runs.delete(thread);
    thread.unref();
    this.#idle.set(
      thread,
      this.#context.clock.after(idleThreadMs, () => void this.#endIdle(thread)),
    );
    run.resolve?.(answer);
  }

  #endIdle(thread: Worker): Promise<unknown> {
    this.#forget(thread);
    return thread.terminate();
  }

  #forget(thread: Worker): void {
    this.#idle.get(thread)?.cancel();
    this.#idle.delete(thread);
  }

  /** The code of a task can send anything here, also after its run has ended. */
  #receive(thread: Worker, message: ThreadMessage | undefined): void {
    if (message?.type === 'read') {
      if (message.port instanceof MessagePort)
        sendBytes(message.port, (signal) => this.#files.read(message.path, message.range, signal));
      return;
    }
    const run = this.#runs.get(thread);
    if (run === undefined || run.number !== message?.run) {
      if (message?.type === 'listen' && message.port instanceof MessagePort) message.port.close();
    } else if (message.type === 'answer') this.#answered(thread, run, message.answer);
    else if (message.type === 'progress') {
      if (message.at >= run.at) run.onProgress(message.value, message.at);
    } else if (message.type === 'begin') run.onBegin?.();
    else if (message.type === 'end-thread') {
      run.outcome = message.outcome;
      this.#endThread(run, new Error('the task was aborted'));
    } else if (message.type === 'listen' && message.port instanceof MessagePort) {
      run.listener?.port.close();
      run.listener = { at: message.at, port: message.port };
    }
  }
}

function outcomeOf({ outcome, progress }: ThreadAnswer, run: Run, at: number): Outcome {
  if (progress !== undefined) run.onProgress(progress, at);
  return outcome;
}
