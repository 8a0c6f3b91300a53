/** A removed group has no actor. Its node answers in its place, so that a client that comes late learns of the removal. */

import { isClientRequest, type ReplicaStatus } from '@quorate/consensus/format/message';
import { decodeReplicaMessage, encodeClientMessage } from '@quorate/consensus/format/message-codec';
import { groupOfReplicaActor } from '@quorate/consensus/format/names';
import { groupsMax } from '@quorate/consensus/format/tuning';
import type { LogIndex, Reign } from '@quorate/consensus/protocols/protocol';
import { type ActorContext, CodedError } from '@quorate/core';
import { standIn } from '@quorate/core/internal';
import { nowhere } from './placement.ts';

/** @param isRemoved is asked for the number of a named group, and has to be certain */
export function answerForRemovedGroups(context: ActorContext, isRemoved: (group: number) => boolean): void {
  const status: ReplicaStatus = {
    node: context.node,
    role: 'removed',
    leader: undefined,
    epoch: nowhere.number,
    algorithm: nowhere.algorithm,
    acceptQuorum: undefined,
    members: nowhere.members,
    reign: 0 as Reign,
    commitIndex: 0 as LogIndex,
    appliedIndex: 0 as LogIndex,
    position: 0,
    mailboxDepth: 0,
    failure: undefined,
  };
  standIn(context, (name, wire, from) => {
    const group = groupOfReplicaActor(name);
    if (group === undefined || group < groupsMax || !isRemoved(group)) return false;
    try {
      // A request gets no refusal, which would promise that an earlier copy of it had no effect.
      if (isClientRequest(decodeReplicaMessage(wire)))
        from.tell(encodeClientMessage({ type: 'status', status }));
      return true;
    } catch (error) {
      if (error instanceof CodedError) return false;
      throw error;
    }
  });
}
