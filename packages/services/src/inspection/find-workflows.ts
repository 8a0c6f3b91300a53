/** Finds the workflows among durable actors. Their code is loaded only when a tool asks. */

import type { Cluster } from '@quorate/cluster/cluster';
import type { TroubledRuns } from '@quorate/consensus/format/node-message';
import { CodedError } from '@quorate/core';
import type { ActorInspector } from './actor-inspector.ts';
import type { RunInspector } from './run-inspector.ts';
import type { RunningActors } from './running-actors.ts';

export interface RunCounts extends TroubledRuns {
  readonly runs: number;
  readonly isEstimate: boolean;
}

/** @throws CodedError ERR_NOT_FOUND */
export async function inspectRuns(actors: ActorInspector): Promise<RunInspector> {
  const { name } = actors;
  const runs = await runsAmong(actors);
  if (runs !== undefined) return runs;
  throw new CodedError('ERR_NOT_FOUND', `${name} is no workflow: see \`quorate actors ${name}\``, { name });
}

/** On a store, only those that have runs. */
export async function findWorkflows(
  { isOnStore }: Cluster,
  { totals, inspect }: RunningActors,
): Promise<RunCounts[]> {
  const found: RunCounts[] = [];
  for (const [name, { actors, estimated = [], troubledRuns }] of totals) {
    // Members tell which groups are workflows. A tool's own instance lacks their module, and has to look at an actor.
    const mustLook = troubledRuns === undefined && isOnStore && actors > 0;
    const troubled = mustLook ? await (await runsAmong(await inspect(name)))?.troubled() : troubledRuns;
    if (troubled === undefined) continue;
    // The list of the troubled runs is an actor too.
    const runs = actors - Math.sign(troubled.stuck + troubled.undoFailed);
    found.push({ ...troubled, runs, isEstimate: estimated.includes('actors') });
  }
  return found;
}

async function runsAmong(actors: ActorInspector): Promise<RunInspector | undefined> {
  return (await import('./run-inspector.ts')).RunInspector.of(actors);
}
