/** Which joining nodes the app is warned of after a start. */
import { CodedError, type NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import type { ReplicaStatus } from '../../../consensus/src/format/message.ts';
import { nonVotingWarning } from '../../src/membership/non-voting.ts';

const [a, b] = ['a', 'b'] as [NodeId, NodeId];

/** A group with these members, in which b has this role. Without a role, b has reported nothing. */
function group(members: readonly NodeId[], role?: ReplicaStatus['role']) {
  const late = new CodedError('ERR_NO_QUORUM', 'it did not report in time', {});
  return {
    epoch: { epoch: 2, algorithm: 'raft', acceptQuorum: undefined, members },
    statuses: new Map(role === undefined ? [] : [[b, { role } as ReplicaStatus]]),
    leaderIn: async () => undefined,
    heardIn: () => (role === undefined ? Promise.reject(late) : Promise.resolve()),
  };
}

test.each([
  ['votes everywhere', [group([a, b], 'follower'), group([a, b], 'leader')], undefined],
  ['has no vote in one', [group([a, b], 'follower'), group([a, b], 'learner')], /^member b is a learner/],
  ['only group 0 names', [group([a, b], 'follower'), group([a], 'learner')], undefined],
  ['is not named', [group([a], 'learner')], /^node b is a learner that was never admitted/],
  ['is not heard of in one', [group([a, b], 'follower'), group([a, b])], /^node b may have no vote/],
])('a node that %s', async (_, groups, warning) => {
  const message = await nonVotingWarning(b, groups, 0);
  if (warning === undefined) expect(message).toBeUndefined();
  else expect(message).toMatch(warning);
});
