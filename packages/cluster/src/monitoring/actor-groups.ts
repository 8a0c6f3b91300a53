/** Finds the groups of durable actors. The nodes are asked and not the groups, so that idle ones stay quiescent. */

import type { NamedGroup } from '@quorate/consensus/format/group-catalog';
import {
  type ActorTotals,
  type ListedRowKind,
  type ReplicaPosition,
  surveyedGroupsMax,
} from '@quorate/consensus/format/node-message';
import type { MetricFamily } from '../groups/metric-family.ts';
import type { Observer } from './observer.ts';

/** By name, from the replica that has applied most. */
export async function actorTotalsOf(
  groups: readonly NamedGroup[],
  observer: Pick<Observer, 'survey'>,
  timeoutMs: number,
): Promise<Map<string, ActorTotals>> {
  // Durable actors are opened under the key of their module.
  const numbers = groups.filter(({ name, key }) => name === key).map(({ number }) => number);
  const surveys = [];
  while (numbers.length > 0) surveys.push(observer.survey(numbers.splice(0, surveyedGroupsMax), timeoutMs));
  const positions = (await Promise.all(surveys))
    .flatMap((answers) => [...answers.values()])
    .flatMap((answer) => (typeof answer === 'string' ? [] : (answer.survey?.positions ?? [])));
  const newest = new Map<number, ReplicaPosition>();
  for (const one of positions)
    if (one.actors && one.appliedIndex >= (newest.get(one.group)?.appliedIndex ?? 0))
      newest.set(one.group, one);
  return new Map(
    groups.flatMap(({ name, number }) => {
      const totals = newest.get(number)?.actors;
      return totals === undefined ? [] : [[name, totals] as const];
    }),
  );
}

/** @internal Messages can name a definition that does not exist, or a group of the log, which must not be taken for it. */
export function shownNameOf({ name, isOpened }: ListedRowKind): string {
  return isOpened ? name : `unknown/${name}`;
}

const gauges = [
  ['actors', 'actors', 'Durable actors of a definition.'],
  ['actors_with_timers', 'actorsWithTimers', 'Actors that have a timer set.'],
  ['actor_messages_waiting', 'waitingMessages', 'Incoming and outgoing messages, including stuck ones.'],
  ['actor_messages_stuck', 'stuckMessages', 'Messages whose last attempt has failed.'],
  ['actor_jobs_waiting', 'waitingJobs', 'Jobs of actors that have not reached their queues.'],
  ['actor_index_backfill_actors', 'backfilled', 'Actors that the scan for an unfinished index has passed.'],
  ['actor_table_scan_actors', 'tableScanned', 'Actors that the scan for an unfinished table has passed.'],
  ['actor_table_stale_rows', 'staleRows', 'Actors of which SQL cannot read every column.'],
] as const;

export function actorMetrics(totals: ReadonlyMap<string, ActorTotals>): MetricFamily[] {
  return gauges.map(([name, field, help]) => ({
    name,
    type: 'gauge',
    help,
    samples: [...totals].flatMap(([definition, { [field]: count }]): MetricFamily['samples'] =>
      count === undefined ? [] : [[{ definition }, count]],
    ),
  }));
}
