/** A state machine with a method of the wrong kind is refused before it is given anything, and says which. */
import { CodedError } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { createMachine, thrownBy } from '../../src/state/app-machine.ts';
import { defineStateMachine, type StateMachineDefinition } from '../../src/state-machine.ts';

const right = { apply: () => null, query: () => null, snapshot: () => null, restore: () => undefined };

/** A definition that gives whatever it is told to. */
const giving = (machine: unknown): StateMachineDefinition =>
  defineStateMachine({ version: 1 }, () => machine as never) as StateMachineDefinition;

test.each<[string, object, string]>([
  ['apply', { apply: async () => null }, 'an async function'],
  ['apply', { *apply() {} }, 'a generator function'],
  ['apply', { async *apply() {} }, 'an async generator function'],
  ['apply', { apply: (async () => null).bind(null) }, 'an async function'],
  ['query', { query: async () => null }, 'an async function'],
  ['query', { *query() {} }, 'a generator function'],
  ['digest', { digest: async () => 1 }, 'an async function'],
  ['digest', { *digest() {} }, 'a generator function'],
])('%s() that is wrong is refused: %o is %s', (method, wrong, kind) => {
  expect(() => createMachine(giving({ ...right, ...wrong }))).toThrow(
    expect.objectContaining({
      code: 'ERR_MODULE_INVALID',
      message: expect.stringContaining(`${method}() of the state machine is ${kind}`),
      details: { method },
    }),
  );
});

test('a plain machine, with an async restore and a generator for its snapshot, is right', () => {
  const machine = { ...right, *snapshot() {}, restore: async () => undefined, digest: () => 1 };
  expect(createMachine(giving(machine))).toBe(machine);
});

test('a promise of a machine is none', () => {
  expect(() => createMachine(giving(Promise.reject(new Error('later'))))).toThrow('returned a promise');
});

describe('what a method throws on which the replica depends', () => {
  test('names the method, the message and the line', () => {
    const cause = new TypeError('saved is not iterable');
    const error = thrownBy('restore', cause);
    expect(error).toMatchObject({ code: 'ERR_MODULE_INVALID', cause, details: { method: 'restore' } });
    expect(error.message).toMatch(
      /^restore\(\) of the state machine threw: saved is not iterable \(.*create-machine\.test\.ts:\d+:\d+\)$/,
    );
  });

  test('stays as it is when the snapshot could not be read', () => {
    const damage = new CodedError('ERR_LOG_CORRUPT', 'damaged');
    expect(thrownBy('restore', damage)).toBe(damage);
  });
});
