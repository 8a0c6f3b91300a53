/**
 * The acceptor: promises, accepts, and keeps both over restarts. [PaxosSimple §2.2], [Lampson]
 */
import type { NodeId } from '@quorate/core';
import { sticksToLeader } from '../leadership/leader-lease.ts';
import { takeNextReport } from './acceptor-report.ts';
import { type Ballot, noBallot } from './ballot.ts';
import { follow, forgetLeader, grantPromise, noteBallot, resetStandTimer } from './following.ts';
import { assertSameValue, learnFromLeader, offerSnapshot } from './learner.ts';
import type { Accept, Heartbeat, Prepare, PreVote } from './message.ts';
import { mayAccept, mayPromise, promiseAfterAccept } from './promise-rule.ts';
import { quiesceWithLeader } from './quiescence.ts';
import { canReportFrom, leaderHasTransferred } from './stability.ts';
import { type MultiPaxosState, writeEntry } from './state.ts';

/** Phase 1(b). The promise is sent when it is durable together with every value that it reports. */
export function onPrepare(state: MultiPaxosState, from: NodeId, prepare: Prepare): void {
  const { ballot, fromSlot, transferredFrom } = prepare;
  if (!mayPromise({ ballot, promised: state.promised })) {
    nack(state, from, ballot);
    return;
  }
  // Also if this ballot is promised already: a snapshot may have raised the promise, which releases nobody from the
  // leader.
  if (sticksToAnotherLeader(state, from, transferredFrom)) {
    noteBallot(state, ballot);
    nack(state, from, ballot);
    return;
  }
  if (!canReportFrom({ fromSlot, forgottenUpTo: state.log.forgottenUpTo })) {
    offerSnapshot(state, from);
    nack(state, from, ballot);
    return;
  }
  if (ballot > state.promised) {
    grantPromise(state, ballot);
    forgetLeader(state);
  }
  // With every page of a long report, so that this node does not stand against the proposer that reads it.
  resetStandTimer(state);
  const report = takeNextReport(state, prepare);
  if (report !== undefined) state.outbox.sendOnceDurable(from, report);
}

/** Phase 2(b): accepts what the promise allows. Accepting binds like a promise. */
export function onAccept(state: MultiPaxosState, from: NodeId, accept: Accept): void {
  const { ballot, entries, chosenUpTo } = accept;
  const first = entries[0];
  const last = entries.at(-1);
  if (first === undefined || last === undefined) return;
  if (!mayAccept({ ballot, promised: state.promised })) {
    nackLeader(state, from, ballot);
    return;
  }
  follow(state, promiseAfterAccept({ ballot, promised: state.promised }), from);
  for (const entry of entries) {
    const held = state.log.get(entry.index);
    // A chosen slot is acknowledged as it stands: nothing else can be proposed in it under this ballot.
    if (entry.index <= state.chosenUpTo) assertSameValue(held, entry);
    else if (held?.reign !== ballot) writeEntry(state, entry);
  }
  state.outbox.sendOnceDurable(from, { type: 'accepted', ballot, first: first.index, last: last.index });
  learnFromLeader(state, chosenUpTo);
}

/**
 * A heartbeat raises the promise to its ballot, as an accept does. The reply says only that nothing higher had been
 * promised; it need not wait until values are durable.
 */
export function onHeartbeat(state: MultiPaxosState, from: NodeId, heartbeat: Heartbeat): void {
  const { ballot, round, chosenUpTo, quiesces } = heartbeat;
  if (!mayAccept({ ballot, promised: state.promised })) {
    nackLeader(state, from, ballot);
    return;
  }
  const isFollowed = follow(state, promiseAfterAccept({ ballot, promised: state.promised }), from);
  learnFromLeader(state, chosenUpTo);
  // A late message is not answered: the answer would count towards a lease, and this node does not stick to that
  // leader.
  if (!isFollowed) return;
  if (quiesces) quiesceWithLeader(state);
  state.outbox.sendOncePromised(from, {
    type: 'heartbeat-reply',
    ballot,
    round,
    chosenUpTo: state.chosenUpTo,
  });
}

/** Answers whether it would promise, and changes nothing. */
export function onPreVote(state: MultiPaxosState, from: NodeId, preVote: PreVote): void {
  const canReport = canReportFrom({ fromSlot: preVote.fromSlot, forgottenUpTo: state.log.forgottenUpTo });
  if (!canReport) offerSnapshot(state, from);
  const granted = canReport && !sticksToAnotherLeader(state, from, noBallot);
  state.outbox.send(from, {
    type: 'pre-vote-reply',
    preVote: preVote.preVote,
    granted,
    promised: state.promised,
  });
}

/** Whether this acceptor sticks to another leader than `from`, and has not been released by that leader. */
function sticksToAnotherLeader(state: MultiPaxosState, from: NodeId, transferredFrom: Ballot): boolean {
  if (
    state.leader === from ||
    leaderHasTransferred({ leader: state.leader, promised: state.promised, transferredFrom })
  ) {
    return false;
  }
  const { leaderHeardMs, nowMs, options } = state;
  const [electionTimeoutMinMs] = options.electionTimeoutMs;
  return state.proposer.phase === 'leading' || sticksToLeader({ leaderHeardMs, nowMs, electionTimeoutMinMs });
}

/** Tells a proposer that this acceptor does not promise, so that it need not wait. */
function nack(state: MultiPaxosState, to: NodeId, ballot: Ballot): void {
  state.outbox.send(to, { type: 'nack', ballot, promised: state.promised });
}

/**
 * Tells a leader of a higher promise, but only once that is durable: the leader gives up its lead because of it,
 * which would be for nothing if the disk hangs and never takes the promise.
 */
function nackLeader(state: MultiPaxosState, to: NodeId, ballot: Ballot): void {
  state.outbox.sendOncePromised(to, { type: 'nack', ballot, promised: state.promised });
}
