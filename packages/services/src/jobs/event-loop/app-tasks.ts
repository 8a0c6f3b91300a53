/** Finds the tasks of a worker with `threads: false`, in the option `modules` or among the modules of the app. */

import { environmentOf } from '@quorate/cluster/groups/environment';
import type { ActorSource } from '@quorate/cluster/groups/service-actor';
import { platformOf } from '@quorate/cluster/platform/platform';
import type { Outcome } from '../../format/job-messages.ts';
import { invalid } from '../../format/limits.ts';
import { workflowTask } from '../../format/queue-messages.ts';
import { failureOfThrown, outcomeOfFailedLoad } from '../failure.ts';
import { modulePathOf, moduleUrlOf, requireInsideRoot } from '../module-path.ts';
import { asTask, isTask, type TaskDefinition } from '../task.ts';
import { loadingMsMax } from '../task-runner.ts';
import type { TaskLoader } from './event-loop-runner.ts';

export type Replacements = readonly (readonly [URL, TaskDefinition])[];

/** The values of `modules` that are the app's copy of the real task at their URL. Only a test's mocks make them differ from it. */
export const ownCopies = new WeakMap<TaskDefinition, { readonly mayHaveMocks: boolean }>();

/** Checks and copies the option `modules`. @throws CodedError ERR_OPTION_INVALID */
export function replacementsOf(modules: unknown = {}): Replacements {
  if (typeof modules !== 'object' || modules === null || Symbol.iterator in modules || isTask(modules))
    throw invalid('modules', modules, 'an object such as { [url.href]: defineTask(run) }');
  return Object.entries(modules).map(([url, task]) => {
    if (url !== workflowTask && !(url.startsWith('file:') && URL.canParse(url)))
      throw invalid('modules', url, 'file URLs as keys');
    if (!isTask(task)) throw invalid(`modules[${url}]`, task, 'what defineTask returns');
    return [new URL(url), task];
  });
}

/** @param root see `WorkerSettings` */
export function appTasks(cluster: ActorSource, replacements: Replacements, root?: string): TaskLoader {
  const { sharesPaths, simulation } = environmentOf(cluster);
  const replaced = new Map<string, TaskDefinition>();
  for (const [url, task] of replacements) {
    replaced.set(asCompiled(modulePathOf(url)), task);
    if (root !== undefined) replaced.set(asCompiled(modulePathOf(url, false, new URL(root))), task);
  }
  const known = new Map<string, ReturnType<TaskLoader>>();

  async function importTask(module: string): Promise<TaskDefinition | Outcome> {
    try {
      // The caller has checked this too, but any client can write a path into the log.
      if (!sharesPaths) requireInsideRoot(module);
    } catch (error) {
      return ['invalid', failureOfThrown(error)];
    }
    try {
      const url = moduleUrlOf(module, root);
      // With `embed`, the path of a source leads to a built module, which may be replaced.
      const [, replacement] = replacements.find(([{ href }]) => href === url) ?? [];
      if (replacement !== undefined) return replacement;
      const load = () => platformOf(cluster.clock).loadModule(url, { withinMs: loadingMsMax });
      return asTask((await (simulation?.standStillFor(load) ?? load()))['default'], module);
    } catch (error) {
      return outcomeOfFailedLoad(error);
    }
  }

  return (module) => {
    const task =
      known.get(module) ??
      replaced.get(asCompiled(module)) ??
      importTask(module).then((loaded) => {
        if (!isTask(loaded)) known.delete(module);
        return loaded;
      });
    known.set(module, task);
    return task;
  };
}

/** Either spelling of a URL finds the same file, so either has to find its replacement. */
export function asCompiled(module: string): string {
  return module.replace(/\.([cm]?)tsx?$/, '.$1js');
}
