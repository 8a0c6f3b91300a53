/** The quick ways to freeze and to write a value have the results of the general ones. */
import fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freeze, isFrozen, toJson } from '../../src/http/output.ts';

test('a value is written as it is beside a bigint, which needs the replacer', () => {
  const special = [1n, new Date(0), new Set([1n]), new Map([[1, 2]]), Buffer.of(1), Uint8Array.of(1)];
  const converting = [{ toJSON: () => 1n }, Object.assign(() => 1, { toJSON: () => 1n })];
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom<unknown>(undefined, null, Number.NaN, 'a"', ...special, ...converting),
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('a', 'then', 'toJSON'), tie('value'), { maxKeys: 1 }),
    ),
  }));
  const property = fc.property(value, (one) => {
    const outcomeOf = (write: () => string) => {
      try {
        return write();
      } catch (error) {
        return String(error);
      }
    };
    expect(outcomeOf(() => `${toJson([one]).slice(0, -1)},"0"]`)).toBe(outcomeOf(() => toJson([one, 0n])));
  });
  fc.assert(property, { numRuns: 1_000 });
});

test('plain data is written without a replacer', () => {
  const stringify = vi.spyOn(JSON, 'stringify');
  onTestFinished(() => stringify.mockRestore());
  const view = { lines: [{ text: 'a', at: new Date(0), by: null }] };
  toJson(view);
  expect(stringify.mock.calls).toEqual([[view]]);
});

test('a circular value fails with the error of JSON, and no promise of a getter stays unhandled', () => {
  const circular: { self?: unknown } = {};
  circular.self = circular;
  expect(() => toJson(circular)).toThrow(/circular/);
  const view = {
    get later() {
      return Promise.reject(new Error('a secret'));
    },
  };
  expect(() => toJson(view)).toThrow(/has to be synchronous/);
});

test('every promise that a getter makes is handled, however it is nested', () => {
  const unhandled = new Set<Promise<unknown>>();
  const promised = (): Promise<unknown> => {
    const promise = Promise.resolve();
    unhandled.add(promise);
    return Object.assign(promise, { catch: () => unhandled.delete(promise) });
  };
  const view = {
    get profiles() {
      return [promised(), { later: promised() }, new Map([[1, promised()]])];
    },
  };
  for (const value of [view, [1n, view], { inner: view }])
    expect(() => toJson(value)).toThrow(/has to be synchronous/);
  expect(unhandled.size).toBe(0);
});

test('a getter can give bytes', () => {
  const view = {
    get bytes() {
      return Buffer.from('hi');
    },
  };
  expect(toJson(view)).toBe('{"bytes":"aGk="}');
});

test.each([true, false])(
  'a reading is frozen at every depth, and known if it is watched: %s',
  (isWatched) => {
    const inner = { a: 1 };
    freeze({ list: [null, new Map([[1, new Set([inner])]])] }, isWatched);
    expect([Object.isFrozen(inner), isFrozen(inner)]).toEqual([true, isWatched]);
  },
);
