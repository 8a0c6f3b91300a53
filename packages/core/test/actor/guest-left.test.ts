/** Actors are told when the link to a guest closes, in order with the guest's messages. */
import { expect, test } from 'vitest';
import { type Behavior, type DeadLetter, defineActor, type NodeId } from '../../src/index.ts';
import { nodes } from './nodes.ts';

const guest = 'app~1' as NodeId;

/** An actor on `a` whose mailbox fills up until `start` is called. */
function setUp(mailbox = {}) {
  const dead: DeadLetter[] = [];
  const world = nodes(['a', 'b', guest], { onDeadLetter: (letter) => dead.push(letter) });
  const reconnect = (): void =>
    world.node('a').attachLink(guest, { send: () => undefined, close: () => undefined, isGuest: true });
  reconnect();
  const seen: unknown[] = [];
  let start = (): void => undefined;
  const behavior: Behavior<unknown, void> = {
    receive: (message) => void seen.push(message),
    guestLeft: (node) => void seen.push(`${node} left`),
  };
  const starting = new Promise<typeof behavior>((resolve) => {
    start = () => resolve(behavior);
  });
  world.node('a').spawn(
    'log',
    defineActor(() => starting),
    { mailbox },
  );
  const send = (...messages: string[]): Promise<unknown> => {
    for (const message of messages) world.node(guest).ref('a/log').tell(message);
    return world.clock.settle();
  };
  const run = async (): Promise<unknown[]> => {
    start();
    await starting;
    await world.clock.settle();
    return seen;
  };
  return { ...world, dead, send, reconnect, run };
}

test('guestLeft comes between the messages of the old link and those of the new one, and only for guests', async () => {
  const { node, send, reconnect, run } = setUp();
  await send('old');
  reconnect();
  await send('new');
  node('a').detachLink('b' as NodeId, 'closed');
  node('a').detachLink(guest, 'closed');
  expect(await run()).toEqual(['old', 'app~1 left', 'new', 'app~1 left']);
});

test.each([
  ['reject', ['one', 'two', 'app~1 left']],
  ['drop-oldest', ['app~1 left', 'four', 'five', 'six']],
])('guestLeft is not lost in a full mailbox: %s', async (overflow, expected) => {
  const { send, reconnect, run } = setUp({ capacity: 2, overflow });
  await send('one', 'two');
  reconnect();
  await send('three', 'four', 'five', 'six');
  expect(await run()).toEqual(expected);
});

test('a guest that reconnects is told again that a mailbox is full', async () => {
  const { node, clock, reconnect } = setUp({ capacity: 1 });
  const client = defineActor<null>((context) => ({ receive: () => context.actor('a/log').tell('hello') }));
  const ref = node(guest).spawn('client', client);
  const sent = (): number | undefined =>
    node('a')
      .inspect()
      .peers.find(({ peer }) => peer === guest)?.messagesSent;
  for (const _link of ['first', 'second']) {
    for (const _ of [1, 2, 3]) ref.tell(null);
    await clock.settle();
    expect(sent()).toBe(1);
    reconnect();
  }
});

test('the notice is no dead letter when the actor stops first', async () => {
  const { node, dead } = setUp();
  node('a').detachLink(guest, 'closed');
  await node('a').stop();
  expect(dead).toEqual([]);
});
