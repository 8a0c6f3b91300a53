/**
 * Peer-down notices: word from outside the protocol that the thread of a peer has ended. Nobody needs to wait for the
 * silence of such a peer; that is all that a notice changes, and it decides nothing.
 *
 * When the leader has ended, its followers stand for election in turn, so that they do not take each other's votes.
 *
 * A notice overtakes messages that the peer had sent before it ended. These late messages are worth reading, for they
 * may bring entries that are committed; but they are no sign of life. If they were taken for one, a follower would wait a
 * whole election timeout for a leader that is gone. So for the shortest election timeout everything from that peer
 * counts as late. Its next life cannot lead sooner, and if the notice was wrong, the peer is heard again after that.
 */
import type { NodeId } from '@quorate/core';
import type { ProtocolOptions } from '../protocol.ts';

/** Until when what a peer sends counts as sent before its thread ended. */
export type LateMessages = Map<NodeId, number>;

export function expectLateMessages(
  lateMessages: LateMessages,
  peer: NodeId,
  { nowMs, options }: { readonly nowMs: number; readonly options: ProtocolOptions },
): void {
  lateMessages.set(peer, nowMs + options.electionTimeoutMs[0]);
}

export function isLateMessage(lateMessages: LateMessages, from: NodeId, nowMs: number): boolean {
  return nowMs < (lateMessages.get(from) ?? Number.NEGATIVE_INFINITY);
}

/** When this node stands in place of `gone`: the first of the others at once, each further one a little later. */
export function ownTurnMs(
  { nowMs, options }: { readonly nowMs: number; readonly options: ProtocolOptions },
  gone: NodeId,
): number {
  const { members, self, heartbeatMs } = options;
  const rank = members.filter((member) => member !== gone).indexOf(self);
  return nowMs + (rank * heartbeatMs) / 5;
}
