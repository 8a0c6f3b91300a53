/** What the node of an instance tells the app about itself and the other instances. */
import type { NodeMetrics, NodeRoles } from '@quorate/consensus/format/node-message';
import { noMachine } from '@quorate/consensus/state/no-machine';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { type InstanceStatus, loadingNotice } from '../format/messages.ts';
import type { GroupSlot } from './group-slot.ts';
import type { LivingInstance } from './instances.ts';
import type { WatchedStore } from './watched-store.ts';

/** @param countFrom the position at which the groups of restored data begin */
export function metricsOf(slots: readonly GroupSlot[], store: WatchedStore, countFrom: number): NodeMetrics {
  const sums = {
    replicas: 0,
    leaders: 0,
    failedReplicas: 0,
    appliedCommands: 0,
    mailboxDepth: 0,
    unappliedBytes: 0,
  };
  for (const slot of slots) {
    const { role, position, mailboxDepth } = slot.status();
    if (slot.replica !== undefined || role === 'failed') sums.replicas += 1;
    if (role === 'leader') sums.leaders += 1;
    if (role === 'failed') sums.failedReplicas += 1;
    sums.appliedCommands += Math.max(0, position - countFrom);
    sums.mailboxDepth += mailboxDepth;
    sums.unappliedBytes += slot.replica?.unappliedBytes ?? 0;
  }
  return { ...sums, ...store.metrics() };
}

/** As the rest of a sentence that begins with the node's name. */
export function describeLoading(slots: readonly GroupSlot[]): string | undefined {
  const [first, ...others] = slots.flatMap(({ loading }) => loading ?? []);
  return first && `${loadingNotice}${first}${others.length === 0 ? '' : ` and ${others.length} more`}`;
}

/** The node is its own quorum in each group whose log it follows. */
export function rolesOf(slots: readonly GroupSlot[], store: WatchedStore): NodeRoles | string {
  const [voting, failed]: [number[], number[]] = [[], []];
  const leading: NodeRoles['leading'][number][] = [];
  let failure: NodeRoles['failure'] = null;
  for (const slot of slots) {
    const { group, replica } = slot;
    const status = slot.status();
    if (status.role === 'failed') failed.push(group);
    if (replica?.hasJoined === true) voting.push(group);
    if (replica !== undefined && status.role === 'leader')
      leading.push([group, 1, replica.state.version, replica.state.servedVersions]);
    failure ??= status.failure ?? null;
  }
  const starting = slots.filter(({ isStarting }) => isStarting).map(({ group }) => group);
  const next = slots.find(({ group }) => group === 0)?.replica?.state.catalog.nextNumber;
  const loading = describeLoading(slots);
  const troubledRuns = slots.flatMap(({ replica }) => replica?.state.actorTotals()?.troubledRuns ?? []);
  const outage = failure === null ? store.outage : undefined;
  return (
    outage ?? {
      voting,
      leading,
      learning: [],
      failed,
      failure,
      ...(next !== undefined && { newGroupsFrom: Math.min(next, ...starting) }),
      ...(loading !== undefined && { loading }),
      ...(troubledRuns.length > 0 && { troubledRuns }),
      syncingForMs: 0,
      problems: [loading ?? [], ...slots.map(({ replica }) => replica?.problem ?? [])].flat().slice(0, 1),
      warnings: store.quota.warnings,
    }
  );
}

export function instancesOf(
  living: readonly LivingInstance[],
  self: string,
  catalog: ReplicatedState['catalog'] | undefined,
): readonly InstanceStatus[] {
  const names = new Map(Array.from(catalog?.entries() ?? [], ({ number, name }) => [number, name]));
  return living.map(({ writer, name, groups }) => ({
    id: writer,
    name,
    isSelf: writer === self,
    versions: groups.find(([group]) => group === 0)?.[1].filter((one) => one !== noMachine.version) ?? [],
    groups: groups.flatMap(([group, versions]) => {
      const groupName = names.get(group);
      return groupName === undefined ? [] : [{ name: groupName, versions }];
    }),
  }));
}
