/** The steps of a change of members in a cluster with addresses. The operator starts, stops and wipes the nodes. */

import { nodeActorName } from '@quorate/consensus/format/names';
import type { NodeRoles, ReportMessage } from '@quorate/consensus/format/node-message';
import { CodedError, type NodeId } from '@quorate/core';
import type { App } from '../../app/app.ts';
import type { HostView } from '../../app/host.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import type { GroupFollower } from '../../membership/group-follower.ts';
import { HandOvers } from '../../membership/hand-over.ts';
import type { MemberChangeParts, NodeSteps } from '../../membership/member-change.ts';

interface RemoteMembersParts {
  readonly app: App;
  readonly host: Pick<HostView, 'identity' | 'nodes'>;
  /** Asks the members which nodes run, and dials those. @returns all nodes whose address is known */
  readonly findNodes: () => Promise<readonly NodeId[]>;
}

const wipeAdvice = 'start its process on an empty directory, then call replace() again';
const answerMs = 1_000;
const joinAdvice = 'first start each new member, with all members in nodes';

export function remoteMembers(parts: RemoteMembersParts): MemberChangeParts {
  const { app, host } = parts;
  const { named } = app.connection;
  const warn = (message: string): void => app.emit('warning', { message });
  return {
    client: (group) => app.clients.of(group),
    named,
    operations: named.operations,
    numberedGroups: host.identity.groups,
    isOpen: (node) => host.nodes.isOpen(node),
    handOvers: new HandOvers({
      steps: (operation) => operation.wait(() => app.controlledHandOvers(operation.untilGivenUp())),
      // A machine that cannot be reached may come back with its data, and only its operator can restart it.
      lifecycle: {
        isUp: () => true,
        hasLostData: async () => false,
        failureOf: () => undefined,
        restart: async () => undefined,
      },
      warn,
    }),
    warn,
    steps: (operation, groups) => remoteSteps(parts, operation, groups),
  };
}

function remoteSteps(
  { app, host, findNodes }: RemoteMembersParts,
  operation: AdminOperation,
  groups: GroupFollower,
): NodeSteps {
  let known: readonly NodeId[] = [];
  /** @throws CodedError ERR_NO_QUORUM; ERR_MODULE_INVALID if one of the nodes lacks a module */
  const requireRunning = async (nodes: readonly NodeId[], advice: string): Promise<void> => {
    known = await operation.wait(findNodes);
    const absent = nodes.filter((node) => !host.nodes.isOpen(node));
    if (absent.length > 0) {
      const outages = absent.map((node) => `${node} ${host.nodes.outageOf(node) ?? 'is starting'}`);
      const line = `${outages.join('; ')}. Nothing was changed: ${advice}`;
      throw new CodedError('ERR_NO_QUORUM', line, { nodes: absent.join(', ') });
    }
    await operation.wait(async () => app.network?.requireModules(nodes, operation.untilGivenUp()));
  };
  return {
    check: (joiners) => requireRunning(joiners, joinAdvice),
    bystanders: (includeDown) => (includeDown ? known : host.nodes.nodes),
    async blank(node) {
      await requireRunning([node], wipeAdvice);
      const all = [0, ...(await groups.others())];
      // The question makes the node look for its log, which may have been deleted under it.
      const roles = await operation.wait(() =>
        app.runtime
          .ref<ReportMessage, NodeRoles>(`${node}/${nodeActorName}`)
          .ask({ type: 'report-roles' }, { timeoutMs: answerMs })
          .catch(() => undefined),
      );
      const hasFailed = (group: number): boolean =>
        roles?.failed.includes(group) || app.clients.of(group).statuses.get(node)?.role === 'failed';
      if (!all.some(hasFailed)) return { node };
      const line = `${node} has failed, and cannot be wiped from here: ${wipeAdvice}`;
      throw new CodedError('ERR_NO_QUORUM', line, { node });
    },
  };
}
