/** The worker of a simulated node, whose tasks run in virtual time. */
import { failureOf } from '../../format/job-messages.ts';
import { EventLoopRunner } from '../event-loop/event-loop-runner.ts';
import { modulePathOf } from '../module-path.ts';
import type { TaskDefinition } from '../task.ts';
import { defineWorkerActor } from '../worker-actor.ts';

/** The module that a simulated process loads in place of the worker with threads, by its URL. It has only these tasks. */
export function simulatedWorkerModules(
  tasks: readonly (readonly [URL, TaskDefinition])[],
): Record<string, unknown> {
  const byPath = new Map(tasks.map(([url, task]) => [modulePathOf(url), task]));
  const worker = defineWorkerActor(
    (actor) =>
      new EventLoopRunner(
        actor,
        (module) =>
          byPath.get(module) ?? ['invalid', { ...failureOf(`${module} cannot be loaded`), isOfWorker: true }],
      ),
  );
  return { [new URL('../threaded-worker.js', import.meta.url).href]: worker };
}
