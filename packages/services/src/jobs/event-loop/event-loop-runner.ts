/** Runs attempts in the worker's own thread: on the app's event loop, or in the virtual time of a simulation. */
import type { Environment } from '@quorate/cluster/groups/environment';
import type { Timer } from '@quorate/core';
import { inNeutralScope, pause, RareWarnings } from '@quorate/core/internal';
import { failureOf, type Outcome } from '../../format/job-messages.ts';
import { workflowTask } from '../../format/queue-messages.ts';
import type { StoredValue } from '../../format/value.ts';
import { type AttemptHost, runInSpan } from '../attempt.ts';
import { NodeFiles, type TaskHost } from '../node-files.ts';
import type { TaskDefinition } from '../task.ts';
import {
  abortReasonOf,
  graceMs,
  type RunningAttempt,
  type TaskInput,
  type TaskRunner,
} from '../task-runner.ts';

/** Gives the task of a module, or the outcome of an attempt for which it could not be loaded. It never rejects. */
export type TaskLoader = (module: string) => TaskDefinition | Outcome | Promise<TaskDefinition | Outcome>;

/** When the starts of tasks have taken this long, timers and I/O get a turn, or a large batch would cost the lease. */
const sliceMs = 10;

export class EventLoopRunner implements TaskRunner {
  readonly #context: TaskHost;
  readonly #load: TaskLoader;
  readonly #simulation: Environment['simulation'];
  readonly #files: NodeFiles;
  readonly #warnings: RareWarnings;
  #spentMs = 0;
  /** No task begins while this is set. */
  #yielding: Promise<void> | undefined;

  constructor(context: TaskHost, load: TaskLoader, simulation?: Environment['simulation']) {
    this.#simulation = simulation;
    this.#context = context;
    this.#load = load;
    this.#files = new NodeFiles(context);
    this.#warnings = new RareWarnings(context.clock, (line) => context.log.warn(line));
  }

  start(
    module: string,
    inputs: readonly TaskInput[],
    onProgress: (value: StoredValue, at: number) => void,
    onBegin?: () => void,
  ): RunningAttempt {
    const earlier: Outcome[] = [];
    let isCut = false;
    let hasEnded = false;
    /** Set while the code of a task runs. */
    let aborting: AbortController | undefined;
    let grace: Timer | undefined;
    let resolve: (last: Outcome | undefined) => void;
    const outcome = new Promise<Outcome | undefined>((given) => (resolve = given));
    const end = (last: Outcome | undefined): void => {
      hasEnded = true;
      grace?.cancel();
      resolve(last);
    };
    const runAll = async (): Promise<void> => {
      const task = await inNeutralScope(() => this.#load(module));
      if (!('run' in task)) return end(task);
      for (const [at, input] of inputs.entries()) {
        while (this.#yielding !== undefined) await this.#yielding;
        if (hasEnded) return;
        aborting = new AbortController();
        const { signal } = aborting;
        onBegin?.();
        const own = await this.#begin(module, task, input, {
          jobId: input.jobId,
          signal,
          progress: (value) => (hasEnded ? undefined : onProgress(value, at)),
          read: (path, range) => this.#files.read(path, range, signal),
        });
        aborting = undefined;
        if (isCut || at + 1 === inputs.length) return end(own);
        earlier.push(own);
      }
    };
    this.#simulation?.noteTask(outcome);
    void runAll();
    return {
      outcome,
      cut() {
        isCut = true;
        return earlier;
      },
      abort: (cause) => {
        if (aborting === undefined) return end(undefined);
        grace ??= this.#context.clock.after(graceMs, () => {
          end(['fail', failureOf('the task has ignored its signal')]);
          this.#warnOfIgnoredSignal(module, inputs[earlier.length]?.jobId);
        });
        // The listeners of the signal are code of the task too.
        inNeutralScope(() => aborting?.abort(abortReasonOf(cause)));
      },
    };
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #begin(module: string, task: TaskDefinition, input: TaskInput, host: AttemptHost): Promise<Outcome> {
    const { clock } = this.#context;
    const beganMs = clock.nowMs();
    const run = () => inNeutralScope(() => runInSpan(task, input, host));
    // A workflow names each of its steps instead.
    const simulation = module === workflowTask ? undefined : this.#simulation;
    const outcome = simulation ? simulation.watchAttempt(`the task ${module}`, host.signal, run) : run();
    this.#spentMs += clock.nowMs() - beganMs;
    if (this.#spentMs >= sliceMs)
      this.#yielding = pause(clock, 1).then(() => {
        this.#spentMs = 0;
        this.#yielding = undefined;
      });
    return outcome;
  }

  #warnOfIgnoredSignal(module: string, jobId: string | undefined): void {
    const job = jobId === undefined ? '' : ` of the job ${JSON.stringify(jobId)}`;
    this.#warnings.warn(
      module,
      `the task ${module}${job} still runs ${graceMs} ms after it was aborted, and with threads: false it cannot be ended. ` +
        'Its result and its puts are discarded. Pass the signal of the task to the calls that it awaits',
    );
  }
}
