/** Finds the durable actors of a running cluster. It creates no group, and sends nothing to other state machines. */

import type { Cluster } from '@quorate/cluster/cluster';
import { environmentOf } from '@quorate/cluster/groups/environment';
import { actorTotalsOf, shownNameOf } from '@quorate/cluster/monitoring/actor-groups';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import type { CallOptions } from '@quorate/consensus';
import type { ActorTotals } from '@quorate/consensus/format/node-message';
import { CodedError } from '@quorate/core';
import { logsEffects } from '../actors/message.ts';
import { ActorInspector } from './actor-inspector.ts';

const surveyMs = 3_000;
const passiveMachine = new URL('./passive-machine.js', import.meta.url);

export interface RunningActors {
  /** By the name of the definition. */
  readonly totals: ReadonlyMap<string, ActorTotals>;
  /** On etcd, the groups that cannot be read without their module. They may hold actors too. */
  readonly unread: readonly string[];
  /** @throws CodedError ERR_NOT_FOUND, ERR_MODULE_INVALID */
  inspect(name: string): Promise<ActorInspector>;
}

export async function findRunningActors(cluster: Cluster, limits: CallOptions): Promise<RunningActors> {
  const observer = observerOf(cluster);
  const groups = await observer.namedGroups(limits);
  const unread: string[] = [];
  // On etcd the only node is in this process, and has to read each group first.
  for (const group of cluster.isOnStore ? groups.filter(({ name, key }) => name === key) : []) {
    if (environmentOf(cluster).moduleOf?.(group.key) === undefined) {
      if (!logsEffects(group.version)) {
        unread.push(group.name);
        continue;
      }
      await cluster.openGroup(group.name, { ...limits, stateMachine: passiveMachine });
    }
    const timeoutMs = limits.timeoutMs ?? environmentOf(cluster).loadTimeoutMsOf?.(group.name);
    await observer.confirmLeader({ ...limits, ...(timeoutMs !== undefined && { timeoutMs }) }, group.number);
  }
  const totals = await actorTotalsOf(groups, observer, Math.min(surveyMs, limits.timeoutMs ?? surveyMs));
  const { rowCatalog } = environmentOf(cluster);
  const inRows = (await rowCatalog?.totals(limits)) ?? [];
  for (const [listed, counts] of inRows) totals.set(shownNameOf(listed), counts);

  async function inspect(name: string): Promise<ActorInspector> {
    const [listed] = inRows.find(([one]) => shownNameOf(one) === name) ?? [];
    if (rowCatalog && listed)
      return new ActorInspector(listed.name, rowCatalog.inspect(listed, passiveMachine), limits);
    const group = groups.find((one) => one.name === name);
    if (group && totals.has(name))
      return new ActorInspector(name, await observer.reach(group, limits), limits);
    if (unread.includes(name)) {
      const line = `${name} was created with a version, so reading it from a store needs its module: add it to stateMachines in the configuration file`;
      throw new CodedError('ERR_MODULE_INVALID', line, { name });
    }
    const line = group
      ? `the group ${name} does not hold durable actors, or no node has reported on it`
      : `there are no durable actors named ${name}; found: ${[...totals.keys()].join(', ') || 'none'}`;
    throw new CodedError('ERR_NOT_FOUND', line, { name });
  }
  return { totals, unread, inspect };
}
