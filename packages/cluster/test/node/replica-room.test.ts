import { systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import type { Purpose } from '../../../consensus/src/format/room-message.ts';
import { ReplicaRoom } from '../../src/node/replica-room.ts';

const mib = 2 ** 20;

/** A node that has started with 10 of 96 MiB. Its peer uses 71. */
function emptyNode() {
  let heapBytes = 10 * mib;
  const room = new ReplicaRoom({
    clock: systemClock,
    gauge: {
      heapLimitBytes: 96 * mib,
      processLimitBytes: 2 ** 40,
      read: () => ({ heapBytes, bufferBytes: 0, residentBytes: 0 }),
      collect: async () => undefined,
    },
    space: async () => undefined,
    replicas: () => [],
    serviceBytes: () => 0,
  });
  const reserve = (purpose: Purpose, { usedMib, groupMib }: { usedMib: number; groupMib: number }) => {
    heapBytes = usedMib * mib;
    const size = {
      heapBytes: groupMib * mib,
      heapShare: 71 / 96,
      bufferBytes: 0,
      diskBytes: 1,
      appliedIndex: 1,
      processShare: 0,
    };
    return room.answer({ type: 'reserve', group: 1, size, purpose });
  };
  return { reserve };
}

test('the code that a replacement has loaded since its start does not count twice', async () => {
  expect(await emptyNode().reserve('fill', { usedMib: 15, groupMib: 61 })).toEqual({ type: 'done' });
});

test.each([
  ['the group', { usedMib: 10, groupMib: 70 }],
  ['other data', { usedMib: 60, groupMib: 20 }],
])('an unused reservation admits no copy after %s has grown', async (_, grown) => {
  const { reserve } = emptyNode();
  expect(await reserve('move', { usedMib: 10, groupMib: 20 })).toEqual({ type: 'done' });
  expect(await reserve('move', grown)).toMatchObject({ type: 'lack', resource: 'memory' });
});
