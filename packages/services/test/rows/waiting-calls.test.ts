import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import { expect, test } from 'vitest';
import { ManualClock } from '../../../bench/test/manual-clock.ts';
import { actorCommandKind } from '../../src/actors/message.ts';
import { type SlowMethods, WaitingCalls } from '../../src/actors/rows/waiting-calls.ts';
import { range } from '../contract/steps.ts';

/** The method `render` is slow. Only the actor `known` may have a further thread. */
const slowWith = (room: number, ...actors: string[]): SlowMethods => ({
  actors,
  isSuspect: ({ name }) => name === 'render',
  roomFor: ({ id }) => (id === 'known' ? 1 : room),
  threadsFor: ({ id }) => (id === 'known' ? 4 : 3),
});

function newCalls() {
  const clock = new ManualClock();
  const calls = new WaitingCalls({ clock, outage: () => undefined } as unknown as RowHost);
  const add = (id: string, method: string, deadlineMs = Infinity, signal?: AbortSignal) =>
    calls.add([actorCommandKind.call, id, method, []], 1, { deadlineMs, signal }, 2).catch((error) => error);
  const first = (count: number, slow: SlowMethods) => calls.first(count, slow).map(({ id }) => id);
  return { clock, add, first };
}

test('calls of a slow method are loaded only as threads become free, and hold up no other call', () => {
  const { add, first } = newCalls();
  for (const at of range(3_000)) void add(`${at}`, 'render');
  void add('quick', 'look');
  expect(first(8, slowWith(0))).toEqual(['quick']);
  expect(first(8, slowWith(1))).toEqual(['0', 'quick']);
  void add('known', 'render');
  expect(first(8, slowWith(0))).toEqual(['quick', 'known']);
});

test('the calls of an actor in a slow turn come first, wherever they wait', () => {
  const { add, first } = newCalls();
  for (const at of range(100)) void add(`${at}`, at < 50 ? 'render' : 'look');
  first(2, slowWith(0));
  expect(first(2, slowWith(0, '49', '99'))).toEqual(['99', '49', '50', '51']);
});

test('a call that is short of time lets the others pass, and fails with the cause of its wait', async () => {
  const { clock, add, first } = newCalls();
  const errors = [add('late', 'render', 1_000), add('patient', 'render'), add('crowded', 'look', 1_000)];
  expect(first(8, slowWith(1))).toEqual(['late', 'crowded']);
  await clock.advanceTo(600);
  expect(first(8, slowWith(1))).toEqual(['patient', 'crowded']);
  await clock.advanceTo(2_000);
  expect([await errors[0], await errors[2]]).toMatchObject([
    { code: 'ERR_OVERLOADED', message: expect.stringMatching(/no effect.*"render".*waits for a thread/) },
    { code: 'ERR_OVERLOADED', message: expect.stringMatching(/no effect: other calls kept going first/) },
  ]);
});
