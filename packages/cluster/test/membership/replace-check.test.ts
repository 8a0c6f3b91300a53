/** Whether the others can do without a member, by their latest reports. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import type { ReplicaStatus } from '../../../consensus/src/format/message.ts';
import { mayVote } from '../../src/groups/epoch-order.ts';
import { isQuorumWithout } from '../../src/membership/replace-check.ts';

const named = (names: string): NodeId[] => [...names] as NodeId[];

test.each<[string, string, number | undefined, boolean]>([
  ['abc', 'bc', undefined, true],
  ['abc', 'abc', undefined, true],
  ['abc', 'ab', undefined, false],
  ['a', 'a', undefined, false],
  ['ab', 'ab', undefined, false],
  ['abcde', 'bcd', undefined, true],
  ['abcde', 'abc', undefined, false],
  ['abcde', 'bc', 2, true],
  ['abcde', 'ab', 2, false],
  ['abcde', 'abcd', 4, false],
])(
  'of %s with %s up and %s acceptances that choose, a can be spared: %s',
  (members, up, acceptQuorum, can) => {
    const canVote = (member: NodeId): boolean => up.includes(member);
    expect(
      isQuorumWithout('a' as NodeId, { members: named(members), acceptQuorum, leads: false }, canVote),
    ).toBe(can);
  },
);

test.each<[string, number | undefined, boolean]>([
  ['bcde', 2, true],
  // They could follow a leader, but are too few to elect one.
  ['bcd', 2, false],
  ['bcd', undefined, true],
])(
  'of abcde with %s up and %s acceptances that choose, a leader a can be spared: %s',
  (up, acceptQuorum, can) => {
    const epoch = { members: named('abcde'), acceptQuorum, leads: true };
    expect(isQuorumWithout('a' as NodeId, epoch, (member) => up.includes(member))).toBe(can);
  },
);

test.each<[string, Partial<ReplicaStatus> | undefined, boolean]>([
  ['follows', { role: 'follower', epoch: 3 }, true],
  ['has told nothing yet', undefined, true],
  ['learned in the epoch before', { role: 'learner', epoch: 2 }, true],
  ['learns in the present epoch', { role: 'learner', epoch: 3 }, false],
  ['has failed', { role: 'failed', epoch: 3 }, false],
])('a member that %s may vote: %s', (_, status, can) => {
  const b = 'b' as NodeId;
  const epoch = { epoch: 3, algorithm: 'raft', acceptQuorum: undefined, members: [b] };
  const statuses = new Map(status === undefined ? [] : [[b, status as ReplicaStatus]]);
  expect(mayVote(b, { epoch, statuses })).toBe(can);
});
