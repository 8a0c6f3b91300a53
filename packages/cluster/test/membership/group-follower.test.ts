/** A replacement counts as done only when the member has reported its vote. Otherwise the next loss costs the quorum. */
import { type NodeId, systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import { AdminOperation } from '../../src/groups/admin-operation.ts';
import { GroupFollower } from '../../src/membership/group-follower.ts';
import { scriptedNodes } from '../scripted-nodes.ts';

const node = 'b' as NodeId;

async function blankMember(isOpen: () => boolean, timeoutMs: number) {
  const client = (await scriptedNodes()).clients[0] ?? expect.unreachable();
  client.learners.add(node);
  const operation = new AdminOperation({ timeoutMs }, systemClock);
  const groups = new GroupFollower({ client: () => client, numberedGroups: 1, isOpen }, operation);
  return { client, giveVote: () => operation.outcome(groups.change(0, (same) => same, { node })) };
}

test('a replacement fails if the blank member stays out of reach', async () => {
  const { giveVote } = await blankMember(() => false, 300);
  await expect(giveVote()).rejects.toThrow();
});

test('a replacement waits for a blank member that is out of reach for a moment', async () => {
  let looks = 0;
  const { client, giveVote } = await blankMember(() => ++looks > 3, 60_000);
  await giveVote();
  expect(client.learners.size).toBe(0);
});

test('a replacement asks again if another change has ended the epoch without giving the vote', async () => {
  const { client, giveVote } = await blankMember(() => true, 60_000);
  const reconfigure = client.reconfigure.bind(client);
  client.reconfigure = async (change) => {
    client.reconfigure = reconfigure;
    return client.enter({ ...change, renewed: [] });
  };
  await giveVote();
  expect(client.learners.size).toBe(0);
});
