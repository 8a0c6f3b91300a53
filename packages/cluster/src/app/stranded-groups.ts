/** Names, in errors, the placed groups that have lost their majority while the cluster has one, and says what to do. */

import type { Client } from '@quorate/consensus/client/client';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import { CodedError, type ErrorCode, type NodeId } from '@quorate/core';
import { mayVote } from '../groups/epoch-order.ts';
import type { NamedGroups } from '../groups/named-groups.ts';

export interface GroupsView {
  readonly named: Pick<NamedGroups, 'known' | 'nameOf' | 'placementOf'>;
  readonly clients: ReadonlyMap<number, Client>;
  readonly isDown: (node: NodeId) => boolean;
}

const explainedCodes: readonly ErrorCode[] = ['ERR_NO_QUORUM', 'ERR_OUTCOME_UNKNOWN', 'ERR_DATA_LOST'];
const namedMax = 20;

/** For the error of a call to the group; undefined unless it is stranded. */
export function strandedNote(group: number, view: GroupsView): string | undefined {
  if (!isStranded(group, view)) return undefined;
  return `group ${view.named.nameOf(group)} has no majority (if its disks are lost, see \`quorate recover --help\`)`;
}

/** Adds all stranded groups to the error of an admin operation, in the message and as `details.strandedGroups`. */
export function withStrandedGroups(error: unknown, view: GroupsView): unknown {
  if (!(error instanceof CodedError) || !explainedCodes.includes(error.code)) return error;
  const groups = view.named.known.filter((group) => isStranded(group, view));
  if (groups.length === 0 || 'strandedGroups' in error.details) return error;
  const names = groups.map((group) => view.named.nameOf(group));
  const more = names.length > namedMax ? ` and ${names.length - namedMax} more` : '';
  const missing = [...new Set(groups.flatMap((group) => missingMajority(group, view)))].sort();
  const line =
    `${error.message}. These groups have no majority: ${names.slice(0, namedMax).join(', ')}${more}. ` +
    `Start ${missing.join(', ')} with their data. If that data is lost, stop all members and run \`quorate recover\` ` +
    'with the directories of all survivors, which rebuilds each group from its remaining copies';
  return new CodedError(
    error.code,
    line,
    { ...error.details, strandedGroups: names },
    { cause: error.cause },
  );
}

/** If group 0 seems to lack its majority too, this process may just be cut off. */
function isStranded(group: number, view: GroupsView): boolean {
  if (view.named.placementOf(group) === undefined || view.clients.get(group)?.isRemoved === true)
    return false;
  return missingMajority(group, view).length > 0 && missingMajority(0, view).length === 0;
}

/** The members that are down or have no vote, if the others are not a majority; otherwise none. */
function missingMajority(group: number, { named, clients, isDown }: GroupsView): readonly NodeId[] {
  const client = clients.get(group);
  const members = (client?.epoch ?? named.placementOf(group))?.members ?? [];
  const missing = members.filter((node) => isDown(node) || (client !== undefined && !mayVote(node, client)));
  return members.length - missing.length < majoritySize(members.length) ? missing : [];
}
