/** All that durable actors know of workflows, so that an app without any loads none of their code. */
import type { TroubledRuns } from '@quorate/consensus/internal';
import { workflowTask } from '../format/queue-messages.ts';
import { type AnyCall, type InspectedActor, isCall } from './message.ts';

/** This actor of a workflow's group is no run. It lists the runs that need attention. A stored format. */
export const troublesId = '\0troubles';

/** Under this key, a handler's first argument has a text that no other handler gets. In a simulation it follows from the seed. */
export const nonceKey: unique symbol = Symbol.for('quorate.nonce');

export function isWorkflow(tasks: Iterable<string | URL>): boolean {
  return [...tasks].some((task) => String(task) === workflowTask);
}

const callsOfWorkers = new Set(['take', 'begin', 'ask', 'record', 'finish', 'release', 'renew', 'giveBack']);

/** These calls of a run do a bounded amount of work and run no code of the app, so they need no handler thread. */
export function isCallOfWorker(command: unknown): boolean {
  return isCall(command) && callsOfWorkers.has(command[2]);
}

/** This call of a run keeps the lease of a direct turn, so it must not wait behind the app's calls. */
export function isRenewal(command: unknown): boolean {
  return isCall(command) && command[2] === 'renew';
}

/** Whether the call of a run is `start`, or `take` with that as its cause. */
export function startsRun({ 2: method, 3: args }: AnyCall): boolean {
  return (method === 'take' && Array.isArray(args[0]) ? args[0][0] : method) === 'start';
}

/** @param actor the one with `troublesId`, which exists only while it lists a run */
export function troubledRunsOf(
  workflow: string,
  actor: Pick<InspectedActor, 'collections'> | null | undefined,
): TroubledRuns {
  const sizeOf = (wanted: string): number =>
    actor?.collections?.find(({ name }) => name === wanted)?.size ?? 0;
  return { workflow, stuck: sizeOf('stuck'), undoFailed: sizeOf('undoFailed') };
}
