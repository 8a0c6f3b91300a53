/** Runs a change of algorithm or members from any process of a cluster with addresses, by what the members report. */
import { type NodeId, optionInvalid } from '@quorate/core';
import { clientPrefix } from '@quorate/core/internal';
import { needsFullSecret } from '../../format/access.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import type { ChangeOptions } from '../../groups/change-options.ts';
import { votersOf } from '../../groups/cluster-status.ts';
import { checkMembers } from '../../groups/epoch-order.ts';
import { ClusterRecord } from '../../membership/cluster-record.ts';
import { EpochControl } from '../../membership/epoch-control.ts';
import type { App } from '../app.ts';
import type { Change, HostView } from '../host.ts';
import { RemoteNodes } from './remote-nodes.ts';

export interface RemoteChangeParts {
  readonly app: App;
  readonly self: NodeId;
  readonly host: HostView;
  /** Asks the members which nodes run, and dials those. */
  readonly findNodes: () => Promise<void>;
}

/** @returns the number of the new epoch */
export async function changeRemotely(
  change: Change,
  options: ChangeOptions,
  parts: RemoteChangeParts,
): Promise<number> {
  const { app, self, host, findNodes } = parts;
  // The members reject it too. This only saves the preparations.
  if (self.startsWith(clientPrefix)) throw needsFullSecret('a change of the cluster');
  const wanted = change.type === 'reconfigure' ? checkMembers(change.order?.members) : undefined;
  // Each process keeps its own `cluster.json` in step with its replicas, so this record is not stored.
  const record = new ClusterRecord({ ...host.identity, joining: [] }, undefined);
  const prepare = async (operation: AdminOperation): Promise<void> => {
    await app.connection.named.membersFor(operation);
    await operation.wait(findNodes);
    const { members } = host.identity;
    const leaving = members.filter((node) => wanted?.includes(node) === false);
    if (leaving.length > 0)
      throw optionInvalid(
        'members',
        wanted,
        `with addresses, a list that keeps ${leaving.join(', ')}: members cannot be removed yet`,
      );
    const newcomers =
      change.type === 'replace' ? [change.node] : (wanted ?? []).filter((node) => !members.includes(node));
    await operation.wait(async () => app.network?.requireModules(newcomers, operation.untilGivenUp()));
    const voters = votersOf(app.clients.of(0), members);
    await record.change(() => ({
      ...host.identity,
      joining: members.filter((node) => !voters.includes(node)),
    }));
  };
  const control = new EpochControl({
    prepare,
    record,
    lifecycle: new RemoteNodes(host.nodes),
    handOvers: (operation) => operation.wait(() => app.controlledHandOvers(operation.untilGivenUp())),
    named: app.connection.named,
    client: (group) => app.clients.of(group),
    clock: app.clock,
    electionTimeoutMs: host.tuning.electionTimeoutMs[1],
    warn: (message) => app.emit('warning', { message }),
  });
  return control.change(change, options);
}
