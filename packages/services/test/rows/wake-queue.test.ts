import { expect, test } from 'vitest';
import { WakeQueue } from '../../src/actors/rows/wake-queue.ts';

const mail = { number: 7, retryMs: null };
const slowWith = (room: number, ...actors: string[]) => ({ actors, roomFor: () => room });

function awaitThreads(queue: WakeQueue, name: string, count: number): void {
  for (let at = 0; at < count; at++) {
    queue.add({ id: `${name}${at}`, mail });
    queue.awaitThread({ kind: 'method', name, id: `${name}${at}`, message: at });
  }
}

test('a backlog of messages holds up neither a timer nor the outcome of a slow turn', () => {
  const queue = new WakeQueue();
  for (let at = 0; at < 2_000; at++) queue.add({ id: `${at}`, mail });
  expect([queue.hasRoomForMail, queue.hasRoomForTimers]).toEqual([false, true]);
  queue.add({ id: '1500', isWoken: true });
  expect(queue.take(3, slowWith(0, '1999', 'in a slow call'))).toEqual([
    { id: '1999', isWoken: false, mail },
    { id: '1500', isWoken: true, mail },
    { id: '0', isWoken: false, mail },
  ]);
  expect(queue.take(2_000, slowWith(0))).toHaveLength(1_997);
  expect(queue.isEmpty).toBe(true);
});

test('actors that wait for a thread are loaded only as threads become free, and each handler has its own room', () => {
  const queue = new WakeQueue();
  awaitThreads(queue, 'render', 2_000);
  awaitThreads(queue, 'print', 1);
  queue.add({ id: 'render0', mail: { number: 3, retryMs: 9 } });
  expect([queue.take(1_024, slowWith(0)), queue.hasRoomForMail, queue.isEmpty]).toEqual([[], true, false]);
  expect(queue.take(1_024, slowWith(1))).toEqual([
    { id: 'render0', isWoken: false, mail: { number: 3, retryMs: 9 } },
    { id: 'print0', isWoken: false, mail },
  ]);
  // Otherwise each poll during a round would claim more.
  expect(queue.roomOf('method render')).toBe(0);
  queue.endRound();
  expect(queue.roomOf('method render')).toBe(1);
  const shed = () => Array.from(queue.takeShed(), ([handler, needs]) => [handler, needs.length]);
  expect([shed(), shed()]).toEqual([[['method render', 1_024]], [['method render', 944]]]);
});

test('newcomers line up behind shed actors, which could otherwise starve', () => {
  const queue = new WakeQueue();
  awaitThreads(queue, 'render', 33);
  queue.takeShed();
  const arrive = (id: string): boolean => {
    queue.add({ id, mail });
    queue.take(16, slowWith(1));
    queue.add({ id, mail });
    queue.awaitThread({ kind: 'method', name: 'render', id, message: 0 });
    queue.endRound();
    return queue.has(id);
  };
  expect(arrive('early')).toBe(false);
  queue.takeShed();
  queue.noteDrained('method render');
  expect(arrive('late')).toBe(true);
});

test('recalled actors take their places at once, and are loaded only as threads become free', () => {
  const queue = new WakeQueue();
  const run = { kind: 'method', name: 'render', id: 'first', message: 0 } as const;
  expect([queue.sheds(run, 31), queue.sheds(run, 32), queue.sheds(run)]).toEqual([false, true, true]);
  for (const id of ['one', 'other']) {
    queue.noteRecalled('method render', id, false);
    queue.add({ id, mail });
  }
  expect([queue.roomOf('method render'), queue.take(16, slowWith(0))]).toEqual([30, []]);
  expect(queue.take(16, slowWith(1))).toEqual([{ id: 'one', isWoken: false, mail }]);
  queue.add({ id: 'one', mail });
  queue.noteUnreached('one');
  queue.endRound();
  expect([queue.roomOf('method render'), queue.take(16, slowWith(0))]).toEqual([30, []]);
});

test('a message that waits for a thread holds up no timer of its actor', () => {
  const queue = new WakeQueue();
  queue.add({ id: 'render0', isWoken: true });
  awaitThreads(queue, 'render', 2);
  queue.add({ id: 'render1', isWoken: true });
  expect(queue.take(16, slowWith(0))).toEqual([
    { id: 'render0', isWoken: true, mail: undefined },
    { id: 'render1', isWoken: true, mail: undefined },
  ]);
});
