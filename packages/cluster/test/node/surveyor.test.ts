/** What a node adds to its metrics for the console. */
import { expect, test } from 'vitest';
import type { ReplicaStatus } from '../../../consensus/src/format/message.ts';
import { Surveyor } from '../../src/node/surveyor.ts';

const replica = (group: number, role: ReplicaStatus['role'], position: number) =>
  [group, { role, position, epoch: 1, reign: 2, commitIndex: 4, appliedIndex: 3 } as ReplicaStatus] as const;

test('it reports only the groups that are asked for, and rejects a list that is too long', () => {
  const statuses = [replica(0, 'leader', 0), replica(1, 'follower', 0)];
  expect(new Surveyor().survey(statuses, [1, 9]).positions).toEqual([
    { group: 1, role: 'follower', epoch: 1, reign: 2, commitIndex: 4, appliedIndex: 3, position: 0 },
  ]);
  expect(() => new Surveyor().survey(statuses, new Array(257).fill(0))).toThrow('at most 256');
});

test('it counts the commands of the groups that the node leads, and not their history when it takes one over', () => {
  const surveyor = new Surveyor();
  const count = (...statuses: ReturnType<typeof replica>[]): number =>
    surveyor.survey(statuses, []).ledCommands;
  expect(count(replica(0, 'leader', 500), replica(1, 'follower', 900))).toBe(0);
  expect(count(replica(0, 'leader', 510), replica(1, 'follower', 950))).toBe(10);
  expect(count(replica(0, 'follower', 515), replica(1, 'leader', 953), replica(2, 'leader', 70))).toBe(10);
  expect(count(replica(1, 'leader', 955), replica(2, 'leader', 71))).toBe(13);
});
