/** `byType` calls the function that a message names, and gives callers the type of its result. */
import { expect, expectTypeOf, test } from 'vitest';
import { byType } from '../../src/by-type.ts';
import type { Session } from '../../src/client/session.ts';
import { createMachine } from '../../src/state/app-machine.ts';
import {
  type AnswerOf,
  type CommandOf,
  defineStateMachine,
  NotYet,
  type QueryOf,
  type ResultOf,
} from '../../src/state-machine.ts';

const counter = defineStateMachine({ version: 1 }, () => {
  let total = 0;
  return {
    apply: byType({
      add: ({ amount }: { amount: number }) => (total += amount),
      stamp: (_, { timeMs }) => ({ timeMs }),
      reset() {
        total = 0;
      },
    }),
    query: byType({
      total: () => total,
      above: ({ limit }: { limit: number }) => (total > limit ? 'yes' : new NotYet('total')),
    }),
    addsData: (command) => command.type !== 'reset',
    snapshot: () => total,
    restore(saved) {
      total = saved as number;
    },
  };
});
const context = { position: 1, timeMs: 7, random: () => 0 };

test('each type has its function, which gets the message and the context', () => {
  const machine = counter.create();
  expect(machine.apply({ type: 'add', amount: 2 }, context)).toBe(2);
  expect(machine.apply({ type: 'stamp' }, context)).toEqual({ timeMs: 7 });
  expect(machine.query({ type: 'above', limit: 5 })).toBeInstanceOf(NotYet);
  machine.apply({ type: 'reset' }, context);
  expect(machine.query({ type: 'total' })).toBe(0);
});

test.each([
  [{ type: 'subtract' }, 'the type "subtract"'],
  [{ type: 'constructor' }, 'the type "constructor"'],
  [{ type: ['add'] }, 'is a string'],
  ['add', 'is a string'],
  [null, 'is a string'],
])('%j is rejected', (command, text) => {
  expect(() => counter.create().apply(command as never, context)).toThrow(
    expect.objectContaining({ code: 'ERR_VALUE_INVALID', message: expect.stringContaining(text) }),
  );
});

test.each([async () => 1, function* () {}, 1])('%s is refused when the machine is created', (add) => {
  const create = () => ({ ...counter.create(), apply: byType({ add: add as never }) });
  expect(() => createMachine({ create })).toThrow(/add of byType.*a synchronous function/);
});

type SessionOf<D> = Session<CommandOf<D>, QueryOf<D>, ResultOf<D>, AnswerOf<D>>;

/** The type check of the tests judges this function, which is never called. */
export async function resultTypes(
  typed: SessionOf<typeof counter>,
  any: CommandOf<typeof counter>,
  own: Session<{ type: 'a' } | { type: 'b'; n: number }, string, number | string, boolean>,
): Promise<Session> {
  expectTypeOf(await typed.propose({ type: 'add', amount: 1 })).toEqualTypeOf<number>();
  expectTypeOf(await typed.propose({ type: 'stamp' })).toEqualTypeOf<{ timeMs: number }>();
  expectTypeOf(await typed.query({ type: 'above', limit: 1 }, { wait: true })).toEqualTypeOf<string>();
  expectTypeOf(await typed.propose(any)).toEqualTypeOf<ResultOf<typeof counter>>();
  // @ts-expect-error: there is no such type
  await typed.propose({ type: 'subtract' });
  // @ts-expect-error: the amount is missing
  await typed.propose({ type: 'add' });

  expectTypeOf(await own.propose({ type: 'a' })).toEqualTypeOf<number | string>();
  expectTypeOf(await own.query('text')).toEqualTypeOf<boolean>();
  own.propose = async (command) => (command.type === 'b' ? command.n : 'a');
  return typed;
}
