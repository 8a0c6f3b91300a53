// @module-tag slow
/** Results that are too large or too deep for one message reach their callers, and never change what replicas compare. */
import { decodeValue } from '@quorate/core';
import { valueDepthMax } from '@quorate/core/internal';
import { describe, expect, test } from 'vitest';
import type { Applied, Outcomes } from '../../src/format/outcomes.ts';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { Entry, LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { nested } from '../nested.ts';
import { firstEpoch } from './first-epoch.ts';

const mebibyte = 2 ** 20;

/** Gives what it is asked for. */
const results: Readonly<Record<string, () => unknown>> = {
  small: () => 'small',
  row: () => new Array(2_100).fill(0),
  large: () => ({ text: 'x'.repeat(mebibyte) }),
  'too large': () => ({ text: 'x'.repeat(33 * mebibyte) }),
  deepest: () => nested(valueDepthMax),
  'too deep': () => nested(valueDepthMax + 1),
  throws: () => {
    throw new Error('no such thing');
  },
  'throws at length': () => {
    throw new Error('\u4e00'.repeat(2_000));
  },
};
let ran = 0;
const machine = defineStateMachine<string, string, unknown>({ version: 1 }, () => ({
  apply: (kind) => results[kind]?.(),
  query: (kind) => {
    ran += 1;
    return results[kind]?.();
  },
  snapshot: () => null,
  restore: () => undefined,
}));

const entry = (index: number, payload: Uint8Array): Entry => ({
  index: index as LogIndex,
  reign: 1 as Reign,
  timeMs: 1,
  payload,
});

function apply(state: ReplicatedState, commands: readonly string[], index = 2): Applied {
  if (state.appliedIndex === 0) state.apply(entry(1, encodeOpen(undefined, 'n')));
  return state.apply(entry(index, encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, commands)));
}

/** What each command is told, put together from all parts: an undefined one is too large to be told. */
function told(applied: Applied): unknown[] {
  if (applied.type !== 'batch' || applied.results === undefined) throw new Error(`${applied.type}`);
  const parts = applied.parts ?? [{ from: 0, results: applied.results }];
  const all: unknown[] = [];
  for (const { from, results: encoded } of parts) {
    expect(from).toBe(all.length);
    expect(encoded.byteLength).toBeLessThanOrEqual(32 * mebibyte);
    const [values, failures] = decodeValue(encoded) as Outcomes | [number, null];
    if (typeof values === 'number') all.push(...new Array(values).fill(undefined));
    else all.push(...values);
    for (const [at, message] of failures ?? []) all[from + at] = message;
  }
  return all;
}

const kindOf = (value: unknown): string => {
  const text = JSON.stringify(value) ?? 'too large to be told';
  return text.length > 200 ? `${text.length} characters` : text;
};

describe('a batch whose results are too much for one message', () => {
  test.each([
    ['by their bytes', new Array<string>(40).fill('large')],
    ['by the number of their values', new Array<string>(8_192).fill('row')],
  ])('%s gives each command its own, in parts', (_, commands) => {
    const applied = apply(new ReplicatedState(machine, firstEpoch), commands);
    expect(applied).toMatchObject({ parts: { length: expect.any(Number) } });
    const expected = kindOf(results[commands[0] as string]?.());
    expect(told(applied).map(kindOf)).toEqual(commands.map(() => expected));
  });

  test('but errors with long messages gives each its own, cut short', () => {
    const commands = new Array<string>(8_192).fill('throws at length');
    const outcomes = told(apply(new ReplicatedState(machine, firstEpoch), commands));
    expect(outcomes).toEqual(commands.map(() => '\u4e00'.repeat(1_000)));
  });

  test('among which one is too large alone loses that one', () => {
    const state = new ReplicatedState(machine, firstEpoch);
    const outcomes = told(apply(state, ['small', 'too large', 'throws', 'small']));
    expect(outcomes).toEqual(['small', undefined, 'no such thing', 'small']);
  });

  test('is told all of them again when it comes again, and replicas compare the same', () => {
    const [one, other] = [1, 2].map(() => new ReplicatedState(machine, firstEpoch)) as [
      ReplicatedState,
      ReplicatedState,
    ];
    const commands = new Array<string>(40).fill('large');
    const first = apply(one, commands);
    // Only the first application has outcomes for a snapshot trial to compare; the client is told the same.
    expect(apply(one, commands, 3)).toEqual({ ...first, compared: undefined });
    apply(other, commands);
    apply(other, commands, 3);
    expect(other.stateHash()).toBe(one.stateHash());
  });
});

test('a result as deep as a command may be is told, and one that is deeper is refused alone, by the limit', () => {
  const refusal = expect.stringContaining(`nesting deeper than ${valueDepthMax} `);
  for (const deep of ['deepest', 'too deep']) {
    const state = new ReplicatedState(machine, firstEpoch);
    const outcomes = told(apply(state, ['small', deep, 'small']));
    expect(outcomes).toEqual(['small', deep === 'deepest' ? nested(valueDepthMax) : refusal, 'small']);
  }
});

describe('answers', () => {
  const answersTo = (queries: readonly string[]): Outcomes =>
    decodeValue(new ReplicatedState(machine, firstEpoch).query(queries)) as Outcomes;

  test('come as many as fit one message, and the queries behind them are not run', () => {
    ran = 0;
    const [answers] = answersTo(new Array<string>(1_000).fill('large'));
    expect(answers.length).toBeGreaterThan(1);
    expect(answers.length).toBeLessThan(10);
    expect(ran).toBe(answers.length);
  });

  test('that are too large beside others come first the next time; alone it is told that they are', () => {
    expect(answersTo(['small', 'too large', 'small'])).toEqual([['small'], null]);
    expect(answersTo(['too large', 'small'])).toEqual([1, null]);
  });

  test('that are too deep are refused alone', () => {
    const [answers, failures] = answersTo(['small', 'too deep', 'deepest']);
    expect(answers).toEqual(['small', null, nested(valueDepthMax)]);
    expect(failures).toEqual([[1, expect.stringContaining(`deeper than ${valueDepthMax} `)]]);
  });
});
