/** Typed methods, on one node and between two. */
import { expect, expectTypeOf, test } from 'vitest';
import { calls, type DeadLetter, defineActor, methods, type RefOf } from '../../src/index.ts';
import { nodes } from './nodes.ts';

const definition = defineActor(() => {
  const players = new Set<string>();
  return {
    receive: methods({
      join: (name: string) => players.add(name).size,
      list: async (separator = ', ', prefix = '') => prefix + [...players].join(separator),
    }),
  };
});

function setUp(from: string) {
  const lost: DeadLetter[] = [];
  const { node, clock } = nodes(['a', 'b'], {
    isStandalone: true,
    onDeadLetter: (letter) => lost.push(letter),
  });
  node('a').spawn('lobby', definition);
  const lobby: RefOf<typeof definition> = node(from).ref('a/lobby');
  return { lobby, clock, lost };
}

test.each(['a', 'b'])('a call from node %s runs the method with its arguments', async (from) => {
  const { lobby, clock } = setUp(from);
  lobby.tell(['join', 'bob']);
  const proxy = await calls(lobby, { timeoutMs: 1_000 });
  const results = Promise.all([proxy.join('ann'), proxy.list(undefined, '> ')]);
  await clock.settle();
  expect(await results).toEqual([2, '> bob, ann']);
  expectTypeOf(results).resolves.toEqualTypeOf<[number, string]>();
});

test.each([[['leave']], [['constructor']], [['__proto__']], [[]], ['join'], [null]])(
  'the message %j is rejected, and the actor continues',
  async (message) => {
    const { lobby, clock, lost } = setUp('b');
    lobby.tell(message as never);
    const asked = lobby.ask(message as never).catch((error: unknown) => error);
    const joined = calls(lobby).join('ann');
    await clock.settle();
    expect(await asked).toMatchObject({ code: 'ERR_VALUE_INVALID', details: { allowed: ['join', 'list'] } });
    expect(lost).toMatchObject([{ reason: 'invalid' }]);
    expect(await joined).toBe(1);
  },
);

test('wrong uses do not compile, and printing the proxy sends nothing', () => {
  const { lobby, clock } = setUp('a');
  const proxy = calls(lobby);
  // @ts-expect-error There is no such method.
  expectTypeOf(proxy.leave).toBeAny();
  expectTypeOf(proxy.join).parameters.toEqualTypeOf<[name: string]>();
  expectTypeOf<['join', number]>().not.toExtend<Parameters<typeof lobby.tell>[0]>();
  expect(`${JSON.stringify(proxy)} ${proxy}`).toBe('{} calls(a/lobby)');
  expect(clock.timerCount).toBe(0);
});
