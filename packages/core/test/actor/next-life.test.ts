/** A restarted node gets nothing that was meant for its former incarnation. */
import { expect, test } from 'vitest';
import { CodedError, defineActor } from '../../src/index.ts';
import { nodes } from './nodes.ts';

test('it gets the answers to its own asks, and none to those of its former incarnation', async () => {
  const { clock, node, restart } = nodes(['a', 'b']);
  const owed = new Map<string, { answer(value: string): void; refuse(error: unknown): void }>();
  const slow = defineActor<string, string>(() => ({
    receive: (question) =>
      new Promise((answer, refuse) => {
        owed.set(question, { answer, refuse });
      }),
  }));
  node('b').spawn('slow', slow);
  const told: unknown[] = [];
  const ask = (question: string) =>
    node('a')
      .ref('b/slow')
      .ask(question, { timeoutMs: 100 })
      .then(
        (answer) => told.push(answer),
        ({ code }) => told.push(code),
      );
  for (const question of ['former', 'also former']) void ask(question);
  await clock.settle();
  restart('a');
  for (const question of ['present', 'also present']) void ask(question);
  await clock.settle();
  owed.get('former')?.answer('to the former');
  owed.get('also former')?.refuse(new CodedError('ERR_OVERLOADED', 'to the former'));
  await clock.settle();
  expect(told).toEqual([]);
  owed.get('present')?.answer('to the present');
  owed.get('also present')?.answer('to the present, too');
  await clock.settle();
  expect(told).toEqual(['to the present', 'to the present, too']);
});

test('it is told that a mailbox is full, although its former incarnation was told already', async () => {
  const { clock, node, restart } = nodes(['a', 'b']);
  const stuck = defineActor(() => ({ receive: () => new Promise<void>(() => {}) }), { turns: 'sequential' });
  node('b').spawn('stuck', stuck, { mailbox: { capacity: 1 } });
  node('b').ref('b/stuck').tell('keeps it');
  await clock.settle();
  const signals: string[] = [];
  const teller = (life: string) =>
    defineActor((context) => {
      for (const number of [1, 2, 3, 4]) context.actor('b/stuck').tell(number);
      return { receive() {}, signal: ({ type }) => void signals.push(`${life} life: ${type}`) };
    });
  node('a').spawn('teller', teller('first'));
  await clock.settle();
  restart('a').spawn('teller', teller('next'));
  await clock.settle();
  expect(signals).toEqual(['first life: overloaded', 'next life: overloaded']);
});
