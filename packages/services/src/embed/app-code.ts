/** Loads and checks the modules that the options of `embed` name, before a cluster runs them. */
import type { ClusterOptions } from '@quorate/consensus';
import { loadModule, moduleInvalid, optionInvalid } from '@quorate/core';
import { handlersOf, isActorDefinition } from '../actors/definition.ts';
import type { DurableActorDefinition } from '../actors/handlers.ts';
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
}

/**
 * The definitions come from the build, as those of the nodes do. The app's own may be older or newer.
 * @throws CodedError ERR_MODULE_INVALID, ERR_OPTION_INVALID
 */
export async function loadCode(settings: Settings, built: BuiltModules): Promise<AppCode> {
  const { stateMachine } = settings.cluster;
  built.use();
  // Other threads do this by themselves. In the app's thread it affects all later stacks, so it needs a reason.
  const runsOwnCode = settings.jobs?.threads === false || Object.keys(settings.workflows).length > 0;
  if (settings.reload || runsOwnCode) process.setSourceMapsEnabled(true);
  const stateMachines = new Map<string, URL>();
  for (const [key, given] of Object.entries(settings.stateMachines)) {
    const url = given instanceof URL ? given : built.urlOf('stateMachines', key);
    stateMachines.set(key, built.importUrlOf(url));
  }
  const actors = new Map<string, DurableActorDefinition>();
  for (const [key, given] of Object.entries(settings.actors)) {
    const url = built.importUrlOf(built.urlOf('actors', key));
    const definition = (await loadModule(url.href, { withinMs: loadingMsMax }))['default'];
    if (!isActorDefinition(definition))
      throw moduleInvalid(url.href, 'has no default export created by defineDurableActor()');
    if (!settings.reload) requireCurrent(key, { given, definition });
    stateMachines.set(key, url);
    actors.set(key, definition);
  }
  const workflows = new Map<string, WorkflowDefinition>();
  for (const key of Object.keys(settings.workflows)) {
    if (stateMachines.has(key))
      throw optionInvalid('workflows', key, 'a key that neither actors nor stateMachines has');
    const url = built.importUrlOf(built.urlOf('workflows', key));
    const definition = (await loadModule(url.href, { withinMs: loadingMsMax }))['default'];
    if (!isWorkflowDefinition(definition))
      throw moduleInvalid(url.href, 'has no default export created by defineWorkflow()');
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
    tasks: Object.fromEntries(Object.keys(settings.tasks).map((key) => [key, built.urlOf('tasks', key)])),
  };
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
