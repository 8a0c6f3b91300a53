/** Reports the log positions of some replicas of a node, in an answer whose size does not depend on the number of groups. */

import type { ReplicaStatus } from '@quorate/consensus/format/message';
import {
  type ActorTotals,
  type ReplicaPosition,
  type Survey,
  surveyedGroupsMax,
} from '@quorate/consensus/format/node-message';
import { integer, list } from '@quorate/core';

const groupsAsked = list(integer(), surveyedGroupsMax);

export class Surveyor {
  /** The groups that the node led at the previous survey. */
  #led = new Map<number, Pick<ReplicaStatus, 'epoch' | 'reign' | 'position'>>();
  #ledCommands = 0;

  /** @param statuses of all replicas of the node. @throws CodedError ERR_FRAME_INVALID */
  survey(
    statuses: Iterable<readonly [group: number, status: ReplicaStatus]>,
    groups: unknown,
    actorsOf?: (group: number) => ActorTotals | undefined,
  ): Survey {
    const wanted = new Set(groupsAsked(groups, 'groups'));
    const positions: ReplicaPosition[] = [];
    const led = new Map<number, Pick<ReplicaStatus, 'epoch' | 'reign' | 'position'>>();
    for (const [group, { role, epoch, reign, commitIndex, appliedIndex, position }] of statuses) {
      if (wanted.has(group)) {
        const actors = actorsOf?.(group);
        positions.push({
          group,
          role,
          epoch,
          reign,
          commitIndex,
          appliedIndex,
          position,
          ...(actors && { actors }),
        });
      }
      if (role !== 'leader') continue;
      // A new leader may have just caught up, and the previous one has counted those commands already.
      const before = this.#led.get(group);
      if (before?.epoch === epoch && before.reign === reign) this.#ledCommands += position - before.position;
      led.set(group, { epoch, reign, position });
    }
    this.#led = led;
    return { positions, ledCommands: this.#ledCommands };
  }
}
