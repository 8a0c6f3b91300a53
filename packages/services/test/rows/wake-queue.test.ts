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
  expect([queue.roomForPoll('mail'), queue.roomForPoll('timers')]).toEqual([0, 512]);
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
  expect([queue.take(1_024, slowWith(0)), queue.roomForPoll('mail'), queue.isEmpty]).toEqual([
    [],
    1_024,
    false,
  ]);
  expect(queue.take(1_024, slowWith(1))).toEqual([
    { id: 'render0', isWoken: false, mail: { number: 3, retryMs: 9 } },
    { id: 'print0', isWoken: false, mail },
  ]);
  // Otherwise each poll during a round would claim more.
  expect(queue.roomOf('method render')).toBe(0);
  queue.endRound(slowWith(1), 0);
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
    queue.endRound(slowWith(1), 0);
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
  queue.endRound(slowWith(1), 0);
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

/** It gets through 100 actors a second. */
function pacedQueue(waiting: number): WakeQueue {
  const queue = new WakeQueue();
  queue.pace.note({ done: 10, discarded: 0, passedOver: 5 }, 100);
  for (let at = 0; at < waiting; at++) queue.add({ id: `${at}`, mail });
  return queue;
}

test('the room follows the pace, and new messages line up behind those in the tables', () => {
  expect([0, 50, 60].map((waiting) => pacedQueue(waiting).roomForPoll('mail'))).toEqual([70, 20, 0]);
  const queue = pacedQueue(50);
  expect([queue.roomForSent, queue.needsPoll]).toEqual([20, false]);
  queue.isBehind.mail = true;
  expect([queue.roomForSent, queue.needsPoll]).toEqual([0, true]);
});

test('busy receivers take no room, and actors that a round has not reached keep their places', () => {
  const queue = pacedQueue(70);
  for (const { id } of queue.take(70, slowWith(0))) {
    queue.add({ id, mail });
    queue.noteLeftover(id, id !== '69');
  }
  expect(queue.roomForPoll('mail')).toBe(69);
  expect(queue.take(2, slowWith(0)).map(({ id }) => id)).toEqual(['69', '0']);
});

test('a surplus is forgotten once its claims have expired, except for an actor in a slow turn', () => {
  const queue = pacedQueue(500);
  const waitingAt = (nowMs: number): number => {
    queue.endRound(slowWith(0, '499'), nowMs);
    return Array.from({ length: 500 }).filter((_, at) => queue.has(`${at}`)).length;
  };
  expect([0, 1_999, 2_000].map(waitingAt)).toEqual([500, 500, 141]);
  expect(queue.has('499')).toBe(true);
});

test('the shed work of a handler that is quick again is ordinary work', () => {
  const queue = new WakeQueue();
  awaitThreads(queue, 'render', 100);
  const quick = slowWith(Number.POSITIVE_INFINITY);
  queue.endRound(quick, 0);
  expect([queue.takeShed().size, queue.needsPoll, queue.take(1_024, quick).length]).toEqual([0, true, 100]);
});
