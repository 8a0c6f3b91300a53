/** Changes a run without the app's definition, for the command line and the console. */
import type { Cluster } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import type { WorkflowRun } from '@quorate/services';
import type { Limits } from '../commands/client-command.ts';
import { connectByConfig } from './data-command.ts';
import { typedJson } from './typed-json.ts';

export type RunChange =
  | { readonly kind: 'cancel' }
  /** A retry with force, but only of a run that is stuck at an undo. */
  | { readonly kind: 'skip-undo' }
  | { readonly kind: 'retry' | 'remove'; readonly force?: boolean | undefined }
  | { readonly kind: 'notify'; readonly notice: string; readonly value: unknown }
  | {
      readonly kind: 'append';
      readonly notice: string;
      readonly value: unknown;
      readonly idempotencyKey: string | undefined;
    };

export interface RunPlace {
  readonly cluster: Cluster;
  /** The path of the configuration file, which is read only on a store. */
  readonly config: string;
  readonly name: string;
  readonly id: string;
}

interface RunOutcome {
  /** For people. */
  readonly text: string;
  readonly round?: number;
}

/** @throws CodedError ERR_CONFLICT, ERR_NOT_FOUND */
export async function changeRun(place: RunPlace, change: RunChange, limits: Limits): Promise<RunOutcome> {
  const { cluster, name, id } = place;
  const { findRunningActors, inspectRuns } = await import('@quorate/services/internal');
  // Reading the run first also keeps the handlers of workflows away from any other actors.
  const runs = await inspectRuns(await (await findRunningActors(cluster, limits)).inspect(name));
  const { status, endedAtMs, stuckUndo } = await runs.get(id);
  const run = `${typedJson(id)} of ${name}`;
  const conflict = (found: string, allowed: string) =>
    new CodedError('ERR_CONFLICT', `the run ${run} has the status ${found}; allowed: ${allowed}`, {
      name,
      id,
    });
  switch (change.kind) {
    case 'skip-undo':
      if (stuckUndo === undefined) throw conflict(status, 'a run that is stuck at an undo');
      return await changeRun(place, { kind: 'retry', force: true }, limits);
    case 'retry': {
      const { force = false } = change;
      if (status !== 'stuck' && !(force && status === 'waiting'))
        throw conflict(status, 'a run that is stuck, or with --force one that is waiting');
      await withRun(place, limits, (one) => one.retry({ force }));
      const effect =
        stuckUndo === undefined
          ? ' From now on it continues where the code does not fit its history.'
          : ` If ${stuckUndo} fails again, it is skipped.`;
      return { text: `Run ${run} will be tried again by the next free worker.${force ? effect : ''}` };
    }
    case 'cancel': {
      if (endedAtMs !== undefined) throw conflict(status, 'a run that has not ended');
      await withRun(place, limits, (one) => one.cancel());
      const after = await runs.find(id);
      if (after?.isCancelled === false) throw conflict(after.status, 'a run that has not ended');
      const hint = status === 'stuck' ? ' If it stays stuck, that needs a fix, or a retry with --force.' : '';
      return { text: `Run ${run} will be stopped and undone.${hint}` };
    }
    case 'notify':
      await withRun(place, limits, (one) => one.notify(change.notice, change.value));
      return { text: `Run ${run} has the notice ${typedJson(change.notice)}.` };
    case 'append': {
      const { notice, value, idempotencyKey } = change;
      const round = await withRun(place, { ...limits, idempotencyKey }, (one) => one.append(notice, value));
      return { text: `Run ${run} has round ${round} of ${typedJson(notice)}.`, round };
    }
    case 'remove':
      if (endedAtMs === undefined && change.force !== true)
        throw conflict(status, 'a run that has ended. Cancel it first, or pass --force to undo nothing');
      await withRun(place, limits, (one) => one.remove({ force: change.force }));
      return { text: `Run ${run} is removed.` };
  }
}

async function withRun<Result>(
  { cluster, config, name, id }: RunPlace,
  { idempotencyKey, ...limits }: Limits & { readonly idempotencyKey?: string | undefined },
  use: (run: WorkflowRun) => Promise<Result>,
): Promise<Result> {
  const { defineWorkflow, Workflows, workflowActorUrl } = await import('@quorate/services');
  // On a store each instance runs the handlers of its own calls, and the one that reads has loaded none.
  await using own = cluster.isOnStore
    ? await connectByConfig(config, { [name]: workflowActorUrl }, limits)
    : undefined;
  // Only a worker looks at the code.
  const anyCode = defineWorkflow({ run: async (_, input: unknown) => input });
  await using runs = await Workflows.open(own ?? cluster, name, anyCode, { ...limits, work: false });
  return await use(runs.at(id, { ...limits, idempotencyKey }));
}
