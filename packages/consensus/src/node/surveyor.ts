/** Reports the log positions of some replicas of a node, in an answer whose size does not depend on the number of groups. */
import { integer, list } from '@quorate/core';
import type { ReplicaStatus } from '../format/message.ts';
import type { ReplicaPosition, Survey } from '../format/node-message.ts';

const groupsAsked = list(integer(), 256);

export class Surveyor {
  /** The number of commands in each group at the previous survey. */
  #commands = new Map<number, number>();
  #ledCommands = 0;

  /** @param statuses of all replicas of the node. @throws CodedError ERR_FRAME_INVALID */
  survey(statuses: Iterable<readonly [group: number, status: ReplicaStatus]>, groups: unknown): Survey {
    const wanted = new Set(groupsAsked(groups, 'groups'));
    const positions: ReplicaPosition[] = [];
    const commands = new Map<number, number>();
    for (const [group, { role, epoch, reign, commitIndex, appliedIndex, position }] of statuses) {
      if (wanted.has(group)) positions.push({ group, role, epoch, reign, commitIndex, appliedIndex });
      if (role === 'leader')
        this.#ledCommands += Math.max(0, position - (this.#commands.get(group) ?? position));
      commands.set(group, position);
    }
    this.#commands = commands;
    return { positions, ledCommands: this.#ledCommands };
  }
}
