import { expect, test } from 'vitest';
import { WakeQueue } from '../../src/actors/rows/wake-queue.ts';

test('a backlog of messages holds up neither a timer nor the outcome of a slow turn', () => {
  const queue = new WakeQueue();
  for (let at = 0; at < 2_000; at++) queue.add({ id: `${at}`, hasMail: true });
  expect([queue.hasRoomForMail, queue.hasRoomForTimers]).toEqual([false, true]);
  queue.add({ id: '1500', isWoken: true });
  expect(queue.take(3, ['1999', 'in a slow call'])).toEqual([
    { id: '1999', isWoken: false, hasMail: true },
    { id: '1500', isWoken: true, hasMail: true },
    { id: '0', isWoken: false, hasMail: true },
  ]);
  expect(queue.take(2_000, [])).toHaveLength(1_997);
  expect(queue.isEmpty).toBe(true);
});
