// @module-tag slow
/** A heap that fills up ends no node, and there is a way out under the same limit. */
import { expect, test } from 'vitest';
import { Children } from './child.ts';
import { expectWayOutOfFullHeap } from './full-heap.ts';

test.for([
  ['keys', 3],
  ['sharded keys', 1],
  ['jobs', 1],
  ['files', 1],
] as const)(
  '%s on %i nodes are rejected in time, and can be deleted after a kill',
  { timeout: 240_000 },
  async ([kind, nodes], { onTestFinished }) => {
    const children = new Children(onTestFinished);
    const storage = { directory: children.folder };
    await expectWayOutOfFullHeap(children, kind, { nodes, storage, electionTimeoutMs: [1_500, 3_000] });
  },
);

test.for(['results', 'values of AvailableKv'])(
  '%s wait for room',
  { timeout: 240_000 },
  async (kind, { onTestFinished }) => {
    const children = new Children(onTestFinished);
    children.nodeFlags = ['--max-old-space-size=128'];
    const { messages } = children.start('full-reserve.mjs', kind, children.folder);
    await children.until('data is accepted again', () => messages.length > 0);
    expect(messages[0]).toMatch(/of 128 MiB of its heap. Delete data/);
  },
);

test("a full follower stops only those commands of an app's batch that add data", async ({
  onTestFinished,
}) => {
  const children = new Children(onTestFinished);
  children.nodeFlags = ['--max-old-space-size=128'];
  const { messages } = children.start('full-follower.mjs', children.folder);
  await children.until('commands are accepted again', () => messages.length > 0);
  const [rejected, result] = ['ERR_OVERLOADED', expect.any(Number)];
  expect(messages).toEqual([{ together: [rejected, result, rejected, rejected, result], applied: 3 }]);
});
