/** Loads and checks the modules that the options of `embed` name, before a cluster runs them. */
import type { ClusterOptions } from '@quorate/consensus';
import { loadModule, moduleInvalid, optionInvalid, systemClock } from '@quorate/core';
import { handlersOf, isActorDefinition } from '../actors/definition.ts';
import type { DurableActorDefinition } from '../actors/handlers.ts';
import { Call } from '../client/call.ts';
import type { JobsOptions } from '../jobs/jobs.ts';
import { isTask } from '../jobs/task.ts';
import { loadingMsMax } from '../jobs/task-runner.ts';
import { isWorkflowDefinition, type WorkflowDefinition } from '../workflows/definition.ts';
import { workflowActorUrl } from '../workflows/workflows.ts';
import { type BuiltModules, buildInvalid } from './built-modules.ts';
import type { Settings } from './embed-options.ts';

export interface AppCode {
  readonly developmentId: string | undefined;
  readonly modules: Pick<ClusterOptions, 'stateMachine' | 'stateMachines'>;
  readonly actors: ReadonlyMap<string, DurableActorDefinition>;
  readonly workflows: ReadonlyMap<string, WorkflowDefinition>;
  readonly tasks: Readonly<Record<string, URL>>;
  readonly jobs: JobsOptions;
  readonly workflowOptions: Settings['workflowOptions'];
}

/**
 * Actors come from the build, as those of the nodes do. Workflows and tasks on the event loop are the app's own, so that
 * they share its helpers. With `reload` they come from the build too, because the app's own may be out of date.
 * @throws CodedError ERR_MODULE_INVALID, ERR_OPTION_INVALID
 */
export async function loadCode(
  settings: Settings,
  built: BuiltModules,
  signal: AbortSignal,
): Promise<AppCode> {
  const { stateMachine } = settings.cluster;
  built.use();
  // Other threads do this by themselves. In the app's thread it affects all later stacks, so it needs a reason.
  if (settings.reload || settings.jobs?.threads === false) process.setSourceMapsEnabled(true);
  const stateMachines = new Map<string, URL>();
  for (const [key, given] of Object.entries(settings.stateMachines)) {
    const url = given instanceof URL ? given : built.urlOf('stateMachines', key);
    stateMachines.set(key, built.importUrlOf(url));
  }
  const actors = new Map<string, DurableActorDefinition>();
  for (const [key, given] of Object.entries(settings.actors)) {
    const url = built.importUrlOf(built.urlOf('actors', key));
    const definition = await defaultExportOf(url, signal);
    if (!isActorDefinition(definition))
      throw moduleInvalid(url.href, 'has no default export created by defineDurableActor()');
    if (!settings.reload) requireCurrent(key, { given, definition });
    stateMachines.set(key, url);
    actors.set(key, definition);
  }
  const workflows = new Map<string, WorkflowDefinition>();
  for (const [key, given] of Object.entries(settings.workflows)) {
    if (stateMachines.has(key))
      throw optionInvalid('workflows', key, 'a key that neither actors nor stateMachines has');
    const url = built.importUrlOf(built.urlOf('workflows', key));
    const definition =
      !settings.reload && isWorkflowDefinition(given) ? given : await defaultExportOf(url, signal);
    if (!isWorkflowDefinition(definition))
      throw moduleInvalid(url.href, 'has no default export created by defineWorkflow()');
    const { codeOf } = await import('../workflows/workflow-code.ts');
    codeOf(key, definition);
    stateMachines.set(key, workflowActorUrl);
    workflows.set(key, definition);
  }
  return {
    developmentId: built.developmentId,
    modules: {
      ...(stateMachine && { stateMachine: built.importUrlOf(stateMachine) }),
      stateMachines: Object.fromEntries(stateMachines),
    },
    actors,
    workflows,
    jobs: jobsOptionsOf(settings, built),
    workflowOptions: settings.workflowOptions,
    tasks: Object.fromEntries(Object.keys(settings.tasks).map((key) => [key, built.urlOf('tasks', key)])),
  };
}

async function defaultExportOf({ href }: URL, signal: AbortSignal): Promise<unknown> {
  using call = new Call(systemClock, { signal, timeoutMs: loadingMsMax });
  call.lateError = () =>
    moduleInvalid(href, 'was not loaded in time: a top-level await in it or its imports has not finished');
  return (await call.unlessAborted(() => loadModule(href)))['default'];
}

function jobsOptionsOf({ jobs, tasks, reload }: Settings, built: BuiltModules): JobsOptions {
  if (reload || jobs?.threads !== false) return jobs;
  const own = Object.entries(tasks).flatMap(([key, task]) =>
    isTask(task) ? [[built.urlOf('tasks', key).href, task] as const] : [],
  );
  return { ...jobs, modules: { ...Object.fromEntries(own), ...jobs.modules } };
}

/** Catches a deployment that has built the app again, but not the folder. */
function requireCurrent(key: string, { given, definition }: Record<'given' | 'definition', unknown>): void {
  const { methods } = handlersOf(definition);
  const missing = [...handlersOf(given, `actors.${key}`).methods.keys()].find((name) => !methods.has(name));
  if (missing !== undefined)
    throw buildInvalid(
      `the build is out of date, because actors.${key} lacks the method ${missing} there: run "quorate build"`,
    );
}
