/**
 * Elections. A member that hears no leader claims the next reign that belongs to it, and leads once a majority has
 * voted. A reign has only one possible candidate, so no member has to remember whom it voted for.
 */
import { isMajority, type Reign } from 'quorate';
import { encodeValue, type NodeId } from 'quorate/core';
import { lead } from './leader.js';
import { lastPosition } from './log.js';
import type { Claim } from './message.js';
import {
  becomeFollower,
  type Effects,
  ownerOf,
  persist,
  resetElectionTimer,
  type State,
  turnsToWait,
} from './state.js';

/** Moves to `reign` if it is higher than the current one. Messages of earlier reigns are ignored from then on. */
export function adoptReign(state: State, reign: Reign, effects: Effects): void {
  if (reign <= state.reign) return;
  state.reign = reign;
  // Only committed entries are certain to be in the next leader's log.
  state.matchIndex = state.commitIndex;
  becomeFollower(state, effects);
  persist(state, { hardState: encodeValue(reign) }, effects);
}

export function claimReign(state: State, effects: Effects): void {
  const { members, self } = state.options;
  adoptReign(state, (state.reign + 1 + turnsToWait(state)) as Reign, effects);
  const message: Claim = { type: 'claim', reign: state.reign, last: lastPosition(state) };
  // The claim waits for the disk. Otherwise this node could crash, forget the reign and claim it a second time.
  const thenSend = members.filter((to) => to !== self).map((to) => ({ to, message }));
  state.candidacy = { mark: persist(state, { thenSend }, effects), votes: new Set() };
  state.electionDueMs = Number.POSITIVE_INFINITY;
}

/** The candidate votes for itself, and starts to wait for the others, once its claim is durable. */
export function onClaimDurable(state: State, mark: number, effects: Effects): void {
  const { candidacy, options } = state;
  if (!candidacy || mark < candidacy.mark || candidacy.votes.has(options.self)) return;
  resetElectionTimer(state);
  onVote(state, options.self, effects);
}

/** Votes only for a log that is at least as recent as this one, so that the winner has every committed entry. */
export function onClaim(state: State, { reign, last }: Claim, effects: Effects): void {
  const own = lastPosition(state);
  const isBehind = last.reign < own.reign || (last.reign === own.reign && last.index < own.index);
  if (isBehind) return;
  persist(state, { thenSend: [{ to: ownerOf(state, reign), message: { type: 'vote', reign } }] }, effects);
}

export function onVote(state: State, from: NodeId, effects: Effects): void {
  if (!state.candidacy) return;
  state.candidacy.votes.add(from);
  if (isMajority(state.options.members, state.candidacy.votes)) lead(state, effects);
}

/** The leader's thread has ended, so the member whose turn is next does not have to wait. */
export function hurryElection(state: State): void {
  resetElectionTimer(state);
  state.electionDueMs -= state.options.electionTimeoutMs[0];
  state.leader = undefined;
}
