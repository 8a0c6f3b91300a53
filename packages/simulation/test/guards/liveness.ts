/** Guards of scenarios 11 to 18, 63 and 65: that somebody leads before long, and goes on leading. */
import {
  type AnyFunction,
  border,
  both,
  disk,
  method,
  type PlantedGuard,
  paxos,
  type Removal,
  raft,
  rule,
} from './removal.ts';

export const sticksToLeader = rule(
  'consensus/src/protocols/leadership/leader-lease.ts#sticksToLeader',
  () => () => false,
);

/** A pre-vote or pre-vote succeeds before anybody has answered it. */
const standsUnasked = rule(
  'consensus/src/protocols/raft/role-change.ts#becomePreCandidate',
  (original) => (state) => {
    const campaigner = original(state);
    for (const member of state.options.members) campaigner.grantedBy.add(member);
    return campaigner;
  },
);

export const preparesUnasked = rule(
  'consensus/src/protocols/multi-paxos/stability.ts#preVoteSucceeded',
  () => () => true,
);

const ignoresReason = (reason: string): Removal =>
  rule(
    'consensus/src/protocols/raft/role-change.ts#becomeFollower',
    (original) =>
      (state, because, ...rest) =>
        because === reason ? undefined : original(state, because, ...rest),
  );

/** What others say that they have promised is not heard: the own ballot grows by one with each attempt. */
const ballotsUnheard = rule(
  'consensus/src/protocols/multi-paxos/following.ts#noteBallot',
  () => () => undefined,
);

const neverFails = (operation: AnyFunction | undefined): AnyFunction => {
  return async (...values) => operation?.(...values).catch(() => undefined);
};

/** With every snapshot the log forgets all that is committed. */
const forgetsAtOnce = method(
  'consensus/src/replica/replica.ts#Replica#compacted',
  (compacted) => (replica, place) =>
    compacted.call(replica, { ...place, index: replica.status().commitIndex }),
);

export const livenessGuards: readonly PlantedGuard[] = [
  {
    scenario: '11-partial-mesh',
    protocols: raft,
    standsBehindOthers: true,
    guard: 'nobody stands who cannot win, and who hears a leader does not help; both are out',
    removals: [standsUnasked, sticksToLeader],
    red: /leads|new leaders/,
  },
  {
    scenario: '11-partial-mesh',
    protocols: paxos,
    standsBehindOthers: true,
    guard: 'nobody prepares who cannot win, and acceptors stick to a leader that they hear; both are out',
    removals: [preparesUnasked, sticksToLeader],
    red: /leads|new leaders/,
  },
  {
    scenario: '12-one-link-cut',
    protocols: raft,
    guard: 'nobody stands who cannot win; whoever misses a leader does',
    removals: [standsUnasked],
    red: /there were [0-9]+ new reigns/,
  },
  {
    scenario: '12-one-link-cut',
    protocols: paxos,
    guard: 'acceptors stick to a leader that they hear; they are not',
    removals: [sticksToLeader],
    red: /new leaders/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: raft,
    guard: 'a leader that hears no majority steps down; it does not',
    removals: [ignoresReason('quorum-lost')],
    red: /not within 1000 ms: a steps down/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: paxos,
    guard: 'a leader that hears no quorum lets go; it does not',
    removals: [rule('consensus/src/protocols/multi-paxos/stability.ts#hasLostItsQuorum', () => () => false)],
    red: /not within 1000 ms: a steps down/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: raft,
    guard: 'who hears nobody stands only when others would vote for it; it stands',
    removals: [standsUnasked],
    red: /there were 1 new leaders|not within 100 ms: the load goes on/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: paxos,
    guard: 'who hears nobody prepares only when others would promise; it prepares',
    removals: [preparesUnasked],
    red: /not within (100 ms: the load goes on|1000 ms: one of b c leads)/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: paxos,
    guard: 'acceptors stick to a leader that they hear, whoever else asks; they are not',
    removals: [sticksToLeader],
    red: /there were 1 new leaders/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: raft,
    guard: 'who misses its leader stands; it waits',
    removals: [
      rule('consensus/src/protocols/raft/candidate.ts#campaign', (original) => (state, effects) => {
        if (state.currentTerm === 0) original(state, effects);
      }),
    ],
    red: /not within 1000 ms: one of b c leads/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: paxos,
    guard: 'who misses its leader stands; it waits',
    removals: [
      rule('consensus/src/protocols/multi-paxos/proposer.ts#onProposerTick', (original) => (state) => {
        if (state.promised === 0) original(state);
      }),
    ],
    red: /not within 1000 ms: one of b c leads/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: both,
    guard: 'what may have happened is never told as a failure; it is',
    removals: [
      rule(
        'consensus/src/client/waiting-call.ts#expire',
        (original) => (calls, nowMs, votingRole) =>
          original(calls, nowMs, { ...votingRole, mayHappen: false }),
      ),
    ],
    red: /rejected permanently and then applied/,
  },
  {
    scenario: '13-one-way-leader',
    protocols: raft,
    guard: 'a majority is enough; all are waited for',
    removals: [
      rule(
        'consensus/src/protocols/raft/commit-rule.ts#advanceCommitIndex',
        (original) => (log, view) =>
          original(log, { ...view, matchIndexes: [Math.min(...view.matchIndexes)] }),
      ),
    ],
    red: /the load goes on/,
  },
  {
    scenario: '14-low-term-returns',
    protocols: raft,
    guard: 'a refused pre-vote tells of the higher term; it is passed over',
    removals: [
      rule(
        'consensus/src/protocols/raft/voter.ts#onPreVoteRequest',
        (original) =>
          (state, from, request, ...rest) =>
            request.term <= state.currentTerm ? undefined : original(state, from, request, ...rest),
      ),
    ],
    red: /not within 1000 ms: one of c leads/,
  },
  {
    scenario: '14-low-term-returns',
    protocols: paxos,
    guard: 'an own ballot is above every other that one is told of; it grows by one',
    removals: [ballotsUnheard],
    red: /not within 1000 ms: one of c leads/,
  },
  {
    scenario: '15-hung-disk',
    protocols: raft,
    guard: 'a leader whose disk hangs steps down; it does not',
    removals: [ignoresReason('disk-stalled')],
    red: /not within 1000 ms: a steps down/,
  },
  {
    scenario: '15-hung-disk',
    protocols: paxos,
    guard: 'a leader whose disk hangs lets go; it does not notice',
    removals: [method('consensus/src/protocols/multi-paxos/outbox.ts#Outbox#diskSilenceMs', () => () => 0)],
    red: /not within 1000 ms: a steps down/,
  },
  {
    scenario: '16-bad-disk-wins-again',
    protocols: both,
    guard: 'a failed write or sync ends the node; it is taken for a success',
    removals: [
      disk((file) => {
        file['datasync'] = neverFails(file['datasync']);
        file['write'] = neverFails(file['write']);
      }),
    ],
    red: /not within 1000 ms: a stops/,
  },
  {
    scenario: '16-bad-disk-wins-again',
    protocols: raft,
    guard: 'whom its disk deposed stands back; it does not',
    removals: [
      rule('consensus/src/protocols/leadership/election-back-off.ts#noteDiskStalled', () => () => undefined),
    ],
    red: /: a leads/,
  },
  {
    scenario: '16-bad-disk-wins-again',
    protocols: paxos,
    guard: 'whom its disk made let go leaves it to the others to stand; it does not',
    removals: [
      rule('consensus/src/protocols/leadership/election-back-off.ts#noteDiskStalled', () => () => undefined),
    ],
    red: /: a leads/,
  },
  {
    scenario: '17-duelling-candidates',
    protocols: raft,
    standsBehindOthers: true,
    guard: 'election timeouts are drawn anew, and one of two rivals goes first; neither is so',
    removals: [
      rule('consensus/src/protocols/raft/election-restriction.ts#hasPrecedence', () => () => false),
      rule('consensus/src/protocols/raft/state.ts#resetElectionTimer', () => (state) => {
        state.electionDueMs = state.nowMs + state.options.electionTimeoutMs[0];
      }),
    ],
    red: /not within 5000 ms: one of a b c d e leads/,
  },
  {
    scenario: '17-duelling-candidates',
    protocols: paxos,
    guard: 'a proposer waits before it stands again; it does not',
    removals: [
      rule('consensus/src/protocols/multi-paxos/following.ts#resetStandTimer', () => (state) => {
        state.standAtMs = state.nowMs;
      }),
    ],
    red: /not within 5000 ms: one of a b c d e leads/,
  },
  {
    scenario: '18-permanent-laggard',
    protocols: raft,
    guard: 'a follower is sent one snapshot at a time; one after the other',
    removals: [
      rule(
        'consensus/src/protocols/raft/progress.ts#newProgress',
        (original) =>
          (...values) =>
            Object.defineProperty(original(...values), 'isSnapshotUnderWay', {
              get: () => false,
              set: () => undefined,
            }),
      ),
    ],
    red: /\d+ snapshots were sent to c/,
  },
  {
    scenario: '18-permanent-laggard',
    protocols: paxos,
    guard: 'a learner is sent one snapshot at a time; one after the other',
    removals: [
      rule('consensus/src/protocols/multi-paxos/state.ts#startState', (original) => (...values) => {
        const state = original(...values);
        state.snapshotOffers.set = () => state.snapshotOffers;
        return state;
      }),
    ],
    red: /\d+ snapshots were sent to c/,
  },
  {
    scenario: '18-permanent-laggard',
    protocols: raft,
    guard:
      'the log keeps what a slow follower lacks, back to the snapshot before the newest; it forgets at once',
    removals: [forgetsAtOnce],
    red: /snapshots were sent to c/,
  },
  {
    scenario: '18-slow-state-machine',
    protocols: both,
    guard: 'a replica whose state is too far behind listens to no peer; it takes everything in',
    removals: [rule('consensus/src/replica/apply-queue.ts#mayListen', () => () => true)],
    red: /bytes waited on c/,
  },
  {
    scenario: '63-slow-disks',
    protocols: raft,
    guard: 'nobody stands while a vote of its own is being written; it stands',
    removals: [
      rule('consensus/src/protocols/raft/state.ts#start', (original) => (...values) => {
        const state = original(...values);
        Object.defineProperty(state.durability, 'pendingVote', { value: undefined });
        return state;
      }),
    ],
    red: /not within 1000 ms: one of b c leads/,
  },
  {
    scenario: '63-slow-disks',
    protocols: paxos,
    guard: 'whoever has promised gives the others the time to write their promises; it stands again',
    removals: [rule('consensus/src/protocols/leadership/pending-grant.ts#timeForGrantsMs', () => () => 0)],
    red: /not within 1000 ms: one of b c leads/,
  },
  {
    scenario: '65-hand-over-to-a-hung-disk',
    protocols: raft,
    guard: 'a candidate asks for votes when its own is durable; it asks at once',
    removals: [border('reply-before-persist')],
    red: /there were [12] new leaders/,
  },
  {
    scenario: '65-hand-over-to-a-hung-disk',
    protocols: paxos,
    guard: 'an acceptor tells of a higher promise when that is durable; it tells at once',
    removals: [
      method(
        'consensus/src/protocols/multi-paxos/outbox.ts#Outbox#sendOncePromised',
        () => (self, to, message) => self.send(to, message),
      ),
    ],
    red: /there were [0-9]+ new leaders/,
  },
];
