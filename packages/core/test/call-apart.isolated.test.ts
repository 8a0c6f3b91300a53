/** Functions of the app that throw or reject do not interrupt our code, and their errors are not swallowed. */
import { expect, test, vi } from 'vitest';
import { callApart } from '../src/async/call-apart.ts';
import { defineActor, invariant } from '../src/index.ts';
import { nodes } from './actor/nodes.ts';
import { uncaughtErrors } from './uncaught-errors.ts';

const thrower = (message: string) => () => {
  throw new Error(message);
};

test('an error in a callback is thrown in a later turn', async () => {
  const uncaught = uncaughtErrors();
  callApart(thrower('first'));
  callApart(thrower('second'));
  callApart(undefined);
  await Promise.resolve();
  expect(uncaught).toEqual([]);
  await vi.waitFor(() => expect(uncaught).toMatchObject([{ message: 'first' }, { message: 'second' }]));
});

test('the rejection of an async callback is an unhandled rejection', async () => {
  const uncaught = uncaughtErrors();
  callApart(async (name: string) => Promise.reject(new Error(name)), 'later');
  await vi.waitFor(() => expect(uncaught).toMatchObject([{ message: 'later' }]));
});

test('a node goes on when its log and the listeners of its failures throw', async () => {
  const uncaught = uncaughtErrors();
  const log = { debug() {}, info: thrower('info'), warn: thrower('warn'), error: thrower('error') };
  const { clock, node } = nodes(['a', 'b'], {
    log,
    onActorFailed: thrower('actor failed'),
    onDeadLetter: thrower('dead letter'),
    onFrameInvalid: thrower('frame invalid'),
  });
  const a = node('a');
  const ended: string[] = [];
  const watcher = defineActor((context) => {
    context.watch(context.actor('a/mortal'));
    return { receive() {}, signal: ({ type, address }) => void ended.push(`${type} ${address}`) };
  });
  const mortal = defineActor((context) => ({
    receive(message) {
      if (message === 'log') context.log.info('it says something');
      else throw new Error('told to');
    },
  }));
  const ref = a.spawn('mortal', mortal, { restart: { max: 1, withinMs: 1_000 } });
  a.spawn('watcher', watcher);
  ref.tell('log');
  await clock.settle();
  expect(a.inspect().actors).toMatchObject([{ name: 'mortal', restarts: 0 }, { name: 'watcher' }]);
  ref.tell('fail');
  await clock.advance(10);
  expect(a.inspect().actors).toMatchObject([{ name: 'mortal', restarts: 1 }, { name: 'watcher' }]);
  ref.tell('fail');
  await clock.settle();
  ref.tell('too late');
  a.receiveFrame(node('b').node, Uint8Array.of(1, 2, 3));
  await clock.settle();
  expect(ended).toEqual(['terminated a/mortal']);
  expect(a.inspect()).toMatchObject({ deadLetters: 1, framesInvalid: 1 });
  const said = ['info', 'warn', 'warn', 'actor failed', 'dead letter', 'warn', 'frame invalid'];
  await vi.waitFor(() => expect(uncaught).toMatchObject(said.map((message) => ({ message }))));
});

test('a broken invariant in a callback is an error of the app like any other', async () => {
  const uncaught = uncaughtErrors();
  callApart(() => invariant(false, 'it holds'));
  await vi.waitFor(() => expect(uncaught).toMatchObject([{ message: 'it holds' }]));
});
