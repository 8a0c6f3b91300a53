/** Raft behind the one interface of all protocols. [Raft] */
import type { Protocol } from '../protocol.ts';
import type { RaftMessage } from './message.ts';
import { decodeMessage, encodeMessage } from './message-codec.ts';
import { committedFrom, foundingHardState, inspect, type RaftState, start, status } from './state.ts';
import { step } from './step.ts';

export type { RaftMessage, RaftState };

/** Raft behind the neutral interface: `term` is the reign, and the vote is its hard state with it. [Raft] */
export const raft: Protocol<RaftState, RaftMessage> = {
  name: 'raft',
  properties: { electsByQuorum: true, logMatching: true, startsAtAppliedIndex: true },
  start,
  step,
  status,
  foundingHardState,
  committedFrom,
  encodeMessage,
  decodeMessage,
  // Appends need no key, because the leader asks before it sends one again. That question must not overtake them.
  deliveryOf: ({ type }) => ({ isUrgent: type !== 'append' && type !== 'timeout-now' }),
  inspect,
};
