/**
 * The guards that only a hand-fed message shows, each with the way to take it out. `hand-fed.mocking.test.ts` has the messages.
 *
 * 3. A shorter append arrives late (akka-raft #66, hashicorp/raft #113).
 * 4. An empty append carries a commit index beyond the matched entries (copycat #265).
 * 6. A value is accepted under a ballot that was never promised (Marc Brooker 2021, CASSANDRA-17162).
 * 8. The value of the highest ballot differs from the most frequent value (Paxos Made Simple §2.2).
 * 61. The next epoch begins before a confirmed read can be served (Lamport, Malkhi, Zhou, "Stoppable Paxos", 2008).
 * 62. A lease is still valid when the epoch ends or leadership is transferred (Raft thesis §3.10 and §6.4.1).
 */

// biome-ignore lint/suspicious/noExplicitAny: guards of every shape are replaced here
export type AnyFunction = (...values: any[]) => any;

/** A guard is an exported function of this file below `src`, or a method of a class there. */
export interface HandFedGuard {
  /** Its number in the list above. */
  readonly scenario: number;
  readonly protocols: readonly string[];
  /** What the guard says, and what is done instead. */
  readonly guard: string;
  readonly file: string;
  readonly name: string;
  readonly spoil: (original: AnyFunction) => AnyFunction;
}

const raft = ['raft'];
const paxos = ['multi-paxos'];
let reportsHeard = 1_000_000;

export const handFedGuards = {
  appendEndsTheLog: {
    scenario: 3,
    protocols: raft,
    guard: 'only a conflicting entry removes others; every append ends the log',
    file: 'protocols/raft/follower.ts',
    name: 'onAppend',
    spoil: (original) => (state, from, append, effects) => {
      original(state, from, append, effects);
      const end = append.prevIndex + append.entries.length;
      if (state.log.lastIndex > end) state.log.truncateAfter(end);
    },
  },
  commitsWhatTheLeaderSays: {
    scenario: 4,
    protocols: raft,
    guard: 'a follower commits no further than an append has matched; it commits what the leader says',
    file: 'protocols/raft/commit-rule.ts',
    name: 'followerCommitIndex',
    spoil: () => (known) => known.leaderCommitIndex,
  },
  acceptsWithoutPromise: {
    scenario: 6,
    protocols: paxos,
    guard: 'an acceptance binds like a promise of its ballot; it does not',
    file: 'protocols/multi-paxos/following.ts',
    name: 'follow',
    spoil: () => (state, _, from) => {
      state.leader = from;
    },
  },
  adoptsTheLatestReport: {
    scenario: 8,
    protocols: paxos,
    guard: 'the value of the highest ballot is adopted; the one that was reported last is',
    file: 'protocols/multi-paxos/proposer.ts',
    name: 'onPromise',
    spoil: (original) => (state, from, message) => {
      const accepted = message.accepted.map((entry: object) => ({ ...entry, reign: reportsHeard++ }));
      original(state, from, { ...message, accepted });
    },
  },
  standsAtOnce: {
    scenario: 17,
    protocols: raft,
    guard: 'when a leader has ended, its followers stand one after the other; all at once',
    file: 'protocols/leadership/peer-down-notices.ts',
    name: 'ownTurnMs',
    spoil:
      () =>
      ({ nowMs }) =>
        nowMs,
  },
  preparesAtOnce: {
    scenario: 17,
    protocols: paxos,
    guard: 'when a leader has ended, its acceptors stand one after the other; all at once',
    file: 'protocols/leadership/peer-down-notices.ts',
    name: 'ownTurnMs',
    spoil:
      () =>
      ({ nowMs }) =>
        nowMs,
  },
  yieldsToRivals: {
    scenario: 17,
    protocols: raft,
    guard: 'of two that ask for the same pre-votes one goes first; each grants the other its wish',
    file: 'protocols/raft/election-restriction.ts',
    name: 'hasPrecedence',
    spoil: () => () => false,
  },
  standsByTheClock: {
    scenario: 17,
    protocols: raft,
    guard: 'election timeouts are drawn anew each time; all are the shortest',
    file: 'protocols/raft/state.ts',
    name: 'resetElectionTimer',
    spoil: () => (state) => {
      state.electionDueMs = state.nowMs + state.options.electionTimeoutMs[0];
    },
  },
  floodsFollowers: {
    scenario: 18,
    protocols: raft,
    guard: 'what is under way to a follower is bounded; it is not',
    file: 'protocols/leadership/flow-control.ts',
    name: 'isWindowOpen',
    spoil: () => () => true,
  },
  floodsAcceptors: {
    scenario: 18,
    protocols: paxos,
    guard: 'what is under way to an acceptor is bounded; it is not',
    file: 'protocols/leadership/flow-control.ts',
    name: 'isWindowOpen',
    spoil: () => () => true,
  },
  votesAgainstALivingLeader: {
    scenario: 27,
    protocols: raft,
    guard: 'who has just heard a leader, or has just started, votes for nobody else; it does',
    file: 'protocols/leadership/leader-lease.ts',
    name: 'sticksToLeader',
    spoil: () => () => false,
  },
  promisesAgainstALivingLeader: {
    scenario: 27,
    protocols: paxos,
    guard: 'who has just heard a leader, or has just started, promises nobody else anything; it does',
    file: 'protocols/leadership/leader-lease.ts',
    name: 'sticksToLeader',
    spoil: () => () => false,
  },
  standsOnWordOfSilence: {
    scenario: 27,
    protocols: raft,
    guard:
      'who is told that its leader is silent, and has just heard it, waits for a timeout; it stands at once',
    file: 'protocols/raft/peer-down-notices.ts',
    name: 'onPeerSilent',
    spoil: (original) => (state, peer, effects) => {
      original(state, peer, effects);
      state.electionDueMs = state.nowMs;
    },
  },
  preparesOnWordOfSilence: {
    scenario: 27,
    protocols: paxos,
    guard: 'an acceptor that is told so waits as well; it stands at once',
    file: 'protocols/multi-paxos/peer-down-notices.ts',
    name: 'onPeerSilent',
    spoil: (original) => (state, peer) => {
      original(state, peer);
      state.standAtMs = state.nowMs;
    },
  },
  snapshotDropsTheSuffix: {
    scenario: 34,
    protocols: raft,
    guard: 'a snapshot of a prefix leaves what follows it in the log; it takes the place of all',
    file: 'protocols/raft/snapshot-boundary.ts',
    name: 'replacesLog',
    spoil: () => () => true,
  },
  snapshotForgetsWhatFollows: {
    scenario: 34,
    protocols: paxos,
    guard: 'a snapshot leaves what was accepted above it; it takes the place of all',
    file: 'protocols/multi-paxos/learner.ts',
    name: 'onSnapshotReceived',
    spoil: (original) => (state, input) => {
      original(state, input);
      state.log.forget(state.log.last);
    },
  },
  endsAnyEpoch: {
    scenario: 58,
    protocols: ['raft', 'multi-paxos'],
    guard: 'a command that ends an epoch ends the one before that which it names; any',
    file: 'format/epoch.ts',
    name: 'endsEpoch',
    spoil: () => () => true,
  },
  servesBeyondTheEnd: {
    scenario: 61,
    protocols: ['raft', 'multi-paxos'],
    guard: 'a read that was confirmed at or beyond the end of its epoch is asked anew; it is answered',
    file: 'format/epoch.ts',
    name: 'mayServeRead',
    spoil: () => () => true,
  },
  leaseOutlastsTheTerm: {
    scenario: 62,
    protocols: raft,
    guard:
      'the lease ends before the end of the epoch is proposed, and before the target is told to stand; it goes on',
    file: 'protocols/leadership/leader-lease.ts',
    name: 'endLease',
    spoil: () => () => undefined,
  },
  leaseOutlastsTheBallot: {
    scenario: 62,
    protocols: paxos,
    guard:
      'the lease ends before the end of the epoch is proposed, and before the successor is told to prepare; it goes on',
    file: 'protocols/leadership/leader-lease.ts',
    name: 'endLease',
    spoil: () => () => undefined,
  },
} as const satisfies Readonly<Record<string, HandFedGuard>>;

export type HandFedGuardName = keyof typeof handFedGuards;
