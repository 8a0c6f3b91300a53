/**
 * Multi-Paxos behind the interface of all protocols.
 *
 * One proposer prepares once for all open slots and then leads: it proposes in one slot after the other with phase 2
 * alone, until another node prepares a higher ballot. Safety is in `acceptor.ts`, progress in `proposer.ts` and
 * `leader.ts`, and `learner.ts` knows what is chosen. [PaxosSimple], [PaxosModerately]
 */
import type { Protocol, ProtocolInspection } from '../protocol.ts';
import { laterSlot, nextSlot, noBallot, proposerOf } from './ballot.ts';
import { foundingHardState } from './initial-state.ts';
import { chosenFrom } from './learner.ts';
import type { MultiPaxosMessage } from './message.ts';
import { decodeMessage, encodeMessage } from './message-codec.ts';
import { type MultiPaxosState, startState } from './state.ts';
import { statusOf, step } from './step.ts';

/**
 * The `reign` given with `snapshot-received` must be the one of the sender's status: it is the ballot that the
 * receiver promises, so that it obeys no older leader.
 */
export const multiPaxos: Protocol<MultiPaxosState, MultiPaxosMessage> = {
  name: 'multi-paxos',
  properties: {
    electsByQuorum: true,
    flexibleQuorums: true,
    reproposesChosen: true,
    startsAtAppliedIndex: true,
  },
  start: startState,
  step,
  status: statusOf,
  foundingHardState,
  committedFrom: chosenFrom,
  encodeMessage,
  decodeMessage,
  deliveryOf,
  inspect,
};

function deliveryOf(message: MultiPaxosMessage) {
  switch (message.type) {
    case 'accept':
      return { key: `accept ${message.ballot} ${message.entries.at(-1)?.index}` };
    case 'promise':
      return { key: `promise ${message.ballot} ${message.fromSlot}` };
    case 'catch-up':
      return { key: `catch-up ${message.entries[0]?.index}` };
    default:
      return { isUrgent: message.type !== 'transfer' };
  }
}

function inspect(state: MultiPaxosState): ProtocolInspection {
  const { promised, log } = state;
  const { role, leader, reign, commitIndex, lastIndex, snapshotIndex } = statusOf(state);
  return {
    role,
    leader,
    reign,
    commitIndex,
    lastIndex,
    snapshotIndex,
    entriesAbove: (slot) => log.range(nextSlot(laterSlot(slot, log.forgottenUpTo)), log.last),
    promisedReign: promised,
    votedFor: promised === noBallot ? undefined : state.options.members[proposerOf(promised)],
  };
}
