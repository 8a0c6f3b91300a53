/** Followers of a leader that has ended stand in turn. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { ownTurnMs } from '../../../src/protocols/leadership/peer-down-notices.ts';
import type { ProtocolOptions } from '../../../src/protocols/protocol.ts';

test('the first of those that are left stands at once, and each further one a fifth of a heartbeat later', () => {
  const members = ['a', 'b', 'c', 'd'] as readonly string[] as readonly NodeId[];
  const turns = members.map((self) =>
    ownTurnMs({ nowMs: 100, options: { members, self, heartbeatMs: 50 } as ProtocolOptions }, 'b' as NodeId),
  );
  expect([turns[0], turns[2], turns[3]]).toEqual([100, 110, 120]);
});
