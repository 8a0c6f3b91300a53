/**
 * A message `start` to a workflow has to name a version. Its sender checks that, because a run cannot tell a new message
 * from a stored one.
 */
import { type Handlers, handlersKey } from './handlers.ts';
import { isWorkflow } from './workflow-marks.ts';

/** That of `workflowActorUrl`. It is only compared, so actors load none of the code of workflows. */
const workflowActorPath = '../workflows/actor.js';

/** For the arguments of a message `start`. That is no mistake unless its receiver is a workflow. */
export function lacksVersion(args: readonly unknown[]): boolean {
  return Object(args[1]).version === undefined;
}

export const startNamesNoVersion =
  'names no version. Pass that of the workflow for which the input is written, as in start(input, { version: 1 })';

/** @param machine what a key of `stateMachines` stands for: a URL, or in a simulation the definition */
export function isWorkflowMachine(machine: string | object | undefined): boolean {
  if (typeof machine === 'string') return machine === new URL(workflowActorPath, import.meta.url).href;
  const handlers: Handlers | undefined = machine && Reflect.get(machine, handlersKey);
  return handlers !== undefined && isWorkflow(handlers.tasks.values());
}
