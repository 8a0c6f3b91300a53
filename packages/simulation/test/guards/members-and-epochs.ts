/** Guards of scenarios 19 to 25 and 52 to 59: how members and algorithms change. */
import { decodeValue, encodeValue, type NodeId } from '@quorate/core';
import { preparesUnasked, sticksToLeader } from './liveness.ts';
import { forgetsSessions } from './reads-and-sessions.ts';
import { both, method, type PlantedGuard, paxos, type Removal, raft, rule } from './removal.ts';

/** Whoever finds that its first vote was for itself believes itself appointed, in each of its lives. */
const designatesAgain: Removal = {
  kind: 'border',
  spoil: (protocol) => ({
    ...protocol,
    start(options, recovered, nowMs) {
      const state = protocol.start(options, recovered, nowMs);
      const { votedFor } = protocol.inspect(state);
      const isAppointed = recovered.snapshot.index > 0 && votedFor === options.self;
      return isAppointed ? protocol.start({ ...options, isAppointed }, recovered, nowMs) : state;
    },
  }),
};

const stopKind = 3;

/** The command that ends the epoch counts when it is written, by whoever leads: nobody has chosen it yet. */
const stopCountsAtOnce: Removal = {
  kind: 'border',
  spoil: (protocol) => ({
    ...protocol,
    step(state, input, nowMs, effects) {
      const before = effects.length;
      protocol.step(state, input, nowMs, effects);
      if (input.type !== 'propose') return;
      for (const effect of effects.slice(before)) {
        if (effect.type !== 'persist') continue;
        const entries = effect.entries.filter(({ payload }) => payload[0] === stopKind);
        if (entries.length > 0) effects.push({ type: 'committed', entries });
      }
    },
  }),
};

/** A removed c remains among the members of the protocol. */
const membersStay: Removal = {
  kind: 'border',
  spoil: (protocol) => ({
    ...protocol,
    start: (options, ...rest) =>
      protocol.start(
        { ...options, members: [...new Set([...options.members, 'c' as NodeId])].sort() },
        ...rest,
      ),
  }),
};

/** A message counts in the present epoch, whichever it was sent in. */
const epochsMix = method(
  'consensus/src/replica/epochs.ts#Epochs#receive',
  () => (self, from, _, wire) => self.run.receive(from, wire),
);

const leavesBehind = method('consensus/src/replica/epochs.ts#Epochs#leftBehind', () => () => undefined);
const foundedForAnother = rule(
  'consensus/src/protocols/raft/state.ts#foundingHardState',
  (original) => (founding) => original({ ...founding, appointed: founding.members.at(-1) }),
);

/** The first disk on which each node was seen to learn. */
const firstDisks = new Map<string, string>();
const learnersByName = method(
  'consensus/src/replica/reconfiguration.ts#Reconfiguration#asked',
  (original) => (self, learner, ask) => {
    const diskId = firstDisks.get(learner) ?? ask.diskId;
    firstDisks.set(learner, diskId);
    original.call(self, learner, { ...ask, diskId });
  },
);

export const memberAndEpochGuards: readonly PlantedGuard[] = [
  {
    scenario: '19-two-changes-at-once',
    protocols: both,
    guard: 'a change counts when the members before it have chosen it; when its leader has written it',
    removals: [stopCountsAtOnce],
    red: /appliedIndex went from [0-9]+ back to|: b leads|there were [0-9]+ new leaders/,
  },
  {
    scenario: '19-two-additions-at-once',
    protocols: both,
    guard: 'a change counts when the members before it have chosen it; when its leader has written it',
    removals: [stopCountsAtOnce],
    red: /b takes epoch 2 for \S+ on a, b, c, d, f .* others for \S+ on a, b, c, d, e/,
  },
  {
    scenario: '19-two-removals-at-once',
    protocols: both,
    guard: 'a change counts when the members before it have chosen it; when its leader has written it',
    removals: [stopCountsAtOnce],
    red: /takes epoch 2 for \S+ on b, c, d .* others for \S+ on a, b, c/,
  },
  {
    scenario: '20-change-overwritten',
    protocols: both,
    guard: 'a change counts when the members before it have chosen it; when its leader has written it',
    removals: [stopCountsAtOnce],
    red: /appliedIndex went from [0-9]+ back to/,
  },
  {
    scenario: '21-wiped-disk',
    protocols: both,
    guard: 'a member is its name together with its disk; its name is enough',
    removals: [rule('storage/src/directory.ts#readNodeDirectory', () => async () => undefined)],
    red: /chosen is held/,
  },
  {
    scenario: '22-removed-node',
    protocols: raft,
    guard: 'a message counts in the epoch in which it was sent; in the present one',
    removals: [epochsMix],
    red: /the load goes on/,
  },
  {
    scenario: '22-removed-node',
    protocols: paxos,
    standsBehindOthers: true,
    guard:
      'a message counts in the epoch of its sending, for members of that, and who cannot win or hears a leader changes nothing; none of it is so',
    removals: [epochsMix, membersStay, preparesUnasked, sticksToLeader],
    red: /there were [0-9]+ new (leaders|reigns)|leader completeness/,
  },
  {
    scenario: '23-leader-removed',
    protocols: both,
    guard: 'who leaves goes when a majority has entered the new epoch; when its leader has',
    removals: [
      method(
        'consensus/src/client/client.ts#Client#establishedIn',
        () =>
          (self, ...when) =>
            self.leaderIn(...when),
      ),
    ],
    red: /\+ epoch 4: d e/,
  },
  {
    scenario: '23-leader-removed',
    protocols: both,
    standsBehindOthers: true,
    guard:
      'who leaves serves the epoch before until the next is established, and brings along who is left behind; it does neither',
    removals: [rule('consensus/src/format/epoch.ts#isEstablished', () => () => true), leavesBehind],
    red: /not within 2000 ms: d is in epoch 4/,
  },
  {
    scenario: '24-unaware-voter',
    protocols: both,
    guard: 'what a member may do in an epoch is what the epoch says; it is what it did in the one before',
    removals: [
      rule(
        'consensus/src/format/epoch.ts#votingRoleIn',
        () =>
          ({ members }, { node, before }) =>
            members.includes(node) ? before : 'learner',
      ),
    ],
    red: /not within 3000 ms: one of b c d leads/,
  },
  {
    scenario: '25-change-under-chaos',
    protocols: both,
    guard: 'who joins gets the table of sessions with the state; it does not',
    removals: [forgetsSessions],
    red: /f stops: ERR_STATE_DIVERGED|applied the same and hold|rejected permanently and then applied/,
  },
  {
    scenario: '25-change-under-chaos',
    protocols: both,
    guard: 'who was away while the epoch changed is brought along with a snapshot; it is not',
    removals: [leavesBehind],
    red: /not within 3000 ms: the replicas agree/,
  },
  {
    scenario: '52-ended-epoch-rests',
    protocols: paxos,
    guard: 'a leader in whose epoch nobody says anything speaks first; it stays silent',
    removals: [rule('consensus/src/format/epoch.ts#hasToSpeakFirst', () => () => false)],
    red: /not within 4000 ms: earlier epochs rest/,
  },
  {
    scenario: '52-ended-epoch-rests',
    protocols: both,
    guard: 'who is left behind is brought along with a snapshot; it is not',
    removals: [leavesBehind],
    red: /not within 2000 ms: (c is in epoch 4|the replicas agree)/,
  },
  {
    scenario: '52-ended-epoch-rests',
    protocols: both,
    guard: 'who hears that its epoch has passed asks to be brought along; it goes on as before',
    removals: [method('consensus/src/replica/epochs.ts#Epochs#epochPassed', () => () => undefined)],
    red: /not within 2000 ms: c is in epoch 4/,
  },
  {
    scenario: '52-ended-epoch-rests',
    protocols: both,
    guard: 'the epoch before is served until the next is established, and no longer; for ever',
    removals: [rule('consensus/src/format/epoch.ts#isEstablished', () => () => false)],
    red: /not within 4000 ms: earlier epochs rest/,
  },
  {
    scenario: '52-ended-epoch-rests',
    protocols: both,
    guard: 'the present leader leads the next epoch first, where it can; the last of the members does',
    removals: [rule('consensus/src/format/epoch.ts#designateLeader', () => (members) => members.at(-1))],
    red: /: c leads/,
  },
  {
    scenario: '53-stop-meets-hand-over',
    protocols: both,
    guard: 'an end of the epoch that is refused for now is proposed again; it is taken for proposed',
    removals: [
      method('consensus/src/replica/reconfiguration.ts#Reconfiguration#stopRefused', () => () => undefined),
    ],
    red: /- epoch 2: a b/,
  },
  {
    scenario: '54-long-names',
    protocols: both,
    guard: 'the end of an epoch can be read by all; it bears the name of its leader',
    removals: [
      rule('consensus/src/format/payload.ts#encodeStop', (original) => (next, nonce) => {
        const payload = original(next, nonce) as Uint8Array;
        const [stop] = decodeValue(payload.subarray(1)) as unknown[];
        return Uint8Array.of(payload[0] ?? 0, ...encodeValue([stop, `${next.designatedLeader}/${nonce}`]));
      }),
    ],
    red: /- epoch 2: b/,
  },
  {
    scenario: '55-blank-in-an-old-epoch',
    protocols: both,
    guard: 'who has only learned votes where its disk is named; where its name is',
    removals: [
      rule(
        'consensus/src/format/epoch.ts#votingRoleIn',
        (original) => (epoch, member) => original(epoch, { ...member, before: 'voter' }),
      ),
    ],
    red: /chosen is held/,
  },
  {
    scenario: '55-blank-in-an-old-epoch',
    protocols: both,
    guard: 'a member votes with the disk that the epoch knows it by; with any',
    removals: [
      rule(
        'consensus/src/format/epoch.ts#votingRoleIn',
        () =>
          ({ members }, { node }) =>
            members.includes(node) ? 'voter' : 'learner',
      ),
    ],
    red: /chosen is held/,
  },
  {
    scenario: '56-appointed-and-forgetful',
    protocols: both,
    guard: 'an appointment ends with the life in which it was given; it is given again',
    removals: [designatesAgain],
    red: /a stops: an epoch begins with an empty log|election safety: a/,
  },
  {
    scenario: '56-appointed-and-forgetful',
    protocols: paxos,
    guard: 'the founding hard state grants the first reign to the appointed; to another',
    removals: [
      rule(
        'consensus/src/protocols/multi-paxos/initial-state.ts#foundingHardState',
        (original) => (founding) => original({ ...founding, appointed: founding.members.at(-1) }),
      ),
    ],
    red: /a stops: an epoch begins with an empty log/,
  },
  {
    scenario: '56-appointed-and-forgetful',
    protocols: raft,
    guard: 'the founding hard state holds a vote for the appointed; for another',
    removals: [foundedForAnother],
    red: /a stops: an epoch begins with an empty log/,
  },
  {
    scenario: '57-order-asked-again',
    protocols: both,
    guard: 'an order is carried out in the epoch for which it was meant; in any',
    removals: [rule('consensus/src/format/epoch.ts#isMeantFor', () => () => true)],
    red: /epoch 4|- change to a b/,
  },
  {
    scenario: '58-after-the-end',
    protocols: both,
    guard: 'what stands behind the end of an epoch is not applied; it is',
    removals: [rule('consensus/src/format/epoch.ts#isLastOfEpoch', () => () => false)],
    red: /stops|beyond its commit|different states/,
  },
  {
    scenario: '58-after-the-end',
    protocols: raft,
    guard: 'whoever waits for what stands behind the end of an epoch is told to ask again; nobody is',
    removals: [method('consensus/src/replica/proposals.ts#Proposals#orphan', () => () => undefined)],
    red: /\+ client 1: put x 2 -> outcome unknown/,
  },
  {
    scenario: '59-joiner-learns-first',
    protocols: both,
    guard: 'who joins has caught up before the epoch ends; it need not have',
    removals: [rule('consensus/src/protocols/learner/catch-up-source.ts#hasCaughtUp', () => () => true)],
    red: /- change to a d -> ERR_NO_QUORUM/,
  },
  {
    scenario: '59-joiner-stays',
    protocols: both,
    guard: 'who joins is still there when the epoch ends; it need not be',
    removals: [rule('consensus/src/protocols/learner/catch-up-source.ts#isStillThere', () => () => true)],
    red: /\+ client 1: put x 2 -> outcome unknown/,
  },
  {
    scenario: '60-hardly-entered',
    protocols: both,
    standsBehindOthers: true,
    guard:
      'the epoch before is served until the next is established, and who is left behind all the same is brought along with a snapshot; neither is so',
    removals: [rule('consensus/src/format/epoch.ts#isEstablished', () => () => true), leavesBehind],
    red: /not within 3000 ms: b is in epoch 2/,
  },
  {
    scenario: '66-called-back-on-another-disk',
    protocols: both,
    guard: 'a learner is known by its name together with its disk; by its name',
    removals: [learnersByName],
    // Nobody believes that c has caught up on its new disk, and it is dismissed again.
    red: /"c" is not allowed; allowed: a, b/,
  },
  {
    scenario: '67-replacement-given-up',
    protocols: both,
    guard: 'members are changed when so many of the next can vote that they are a quorum; at once',
    removals: [
      rule(
        'cluster/src/groups/epoch-order.ts#changeTo',
        (changeTo) => (next, present, renewed) =>
          changeTo(next, present, next.members.length < present.members.length ? [] : renewed),
      ),
    ],
    red: /order of members a c -> ERR_OUTCOME_UNKNOWN|not within 1000 ms: a c vote/,
  },
  {
    scenario: '68-replaced-amid-an-order',
    protocols: both,
    guard: 'a disk is taken away when no order from before can take effect any more; at once',
    removals: [
      method(
        'cluster/src/membership/group-follower.ts#GroupFollower#confirmed',
        () => (groups, group) => groups.reported(group),
      ),
    ],
    red: /not within 1000 ms: a b c d vote/,
  },
];
