/** Runs tasks in the caller's thread, and so in the virtual time of a simulation. */

import { failureOf, type Outcome } from '../../job-messages.ts';
import type { StoredValue } from '../../value.ts';
import { runAttempt } from '../attempt.ts';
import { modulePathOf } from '../module-path.ts';
import { NodeFiles } from '../node-files.ts';
import type { TaskDefinition } from '../task.ts';
import type { TaskInput, TaskRunner } from '../task-runner.ts';
import { defineWorkerActor } from '../worker-actor.ts';

type RunOne = (
  module: string,
  input: StoredValue,
  host: { readonly signal: AbortSignal; readonly progress: (value: StoredValue) => void },
) => Promise<Outcome>;

export function simulatedRunner(runOne: RunOne): TaskRunner {
  return {
    start(module, inputs, onProgress, onBegin) {
      const aborting = new AbortController();
      const earlier: Outcome[] = [];
      let isCut = false;
      const runAll = async (): Promise<Outcome> => {
        for (let at = 0; ; at++) {
          const [input, jobId] = inputs[at] as TaskInput;
          const host = {
            jobId,
            signal: aborting.signal,
            progress: (value: StoredValue) => onProgress(value, at),
          };
          const outcome = await runOne(module, input, host);
          if (isCut || at + 1 === inputs.length) return outcome;
          earlier.push(outcome);
        }
      };
      const cut = (): Outcome[] => {
        isCut = true;
        return earlier;
      };
      onBegin?.();
      return { outcome: runAll(), cut, abort: () => aborting.abort() };
    },
    close: () => Promise.resolve(),
  };
}

/** The module that a simulated process loads in place of the worker with threads, by its URL. It has only these tasks. */
export function simulatedWorkerModules(
  tasks: readonly (readonly [URL, TaskDefinition])[],
): Record<string, unknown> {
  const byPath = new Map(tasks.map(([url, task]) => [modulePathOf(url), task]));
  const worker = defineWorkerActor((actor) =>
    simulatedRunner(async (module, input, host) => {
      const task = byPath.get(module);
      if (task === undefined)
        return ['invalid', { ...failureOf(`${module} cannot be loaded`), isOfWorker: true }];
      return runAttempt(task, input, {
        ...host,
        read: (path, range) => new NodeFiles(actor).read(path, range, host.signal),
      });
    }),
  );
  return { [new URL('../threaded-worker.js', import.meta.url).href]: worker };
}
