/**
 * The initial state of an epoch: its first ballot is promised before anybody asks for it.
 *
 * All acceptors begin with the promise of a ballot of round 1 to the designated leader, and with no accepted value.
 * So the result of its phase 1 is known without a message, and it begins with phase 2. [PaxosSimple §2.2, §3]
 */
import { invariant } from '@quorate/core';
import type { Founding } from '../protocol.ts';
import { type Ballot, ballotOf, higherBallot } from './ballot.ts';
import { encodeHardState } from './hard-state.ts';
import { beginToLead } from './leader.ts';
import type { MultiPaxosState } from './state.ts';
import { ReportedValues } from './value-adoption.ts';

export function initialBallot(ordinal: number): Ballot {
  return ballotOf({ round: 1, ordinal });
}

/** A member that joins later may know what was chosen under a later ballot, so it must have promised that ballot. */
export function foundingHardState({ members, appointed, base, reign }: Founding): Uint8Array {
  const promised = higherBallot(initialBallot(members.indexOf(appointed)), reign);
  return encodeHardState({ promised, chosenUpTo: base });
}

/** This is the first step of the epoch, so this node cannot have promised a higher ballot yet. */
export function leadAsDesignated(state: MultiPaxosState): void {
  const ballot = initialBallot(state.ordinal);
  invariant(
    state.promised === ballot && state.log.last === state.chosenUpTo,
    'an epoch begins with an empty log',
  );
  state.isDesignated = false;
  beginToLead(state, { ballot, reported: new ReportedValues() });
}
