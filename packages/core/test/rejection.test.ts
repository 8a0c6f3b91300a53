import { expect, expectTypeOf, test } from 'vitest';
import { CodedError, errorFromData, errorToData } from '../src/errors/coded-error.ts';
import { defineRejection, InvalidInput, isRejection } from '../src/errors/rejection.ts';

const OverLimit = defineRejection<{ cents: number }>('OVER_LIMIT');
const thrown = new OverLimit('Too much.', { cents: 5 });
const found = { code: 'OVER_LIMIT', message: 'Too much.', details: { cents: 5 } };

test('a rejection is found in itself, and after it has crossed threads', () => {
  expect(OverLimit.from(thrown)).toEqual(found);
  expect(OverLimit.from(errorFromData(errorToData(thrown)))).toEqual(found);
  expect(thrown.stack).toMatch(/^Rejection: Too much\.\n.*rejection\.test/);
});

test.each([undefined, null, 'text'])('details that arrive as %s are empty', (details) => {
  expect(OverLimit.from({ ...found, details })).toEqual({ ...found, details: {} });
});

test('no other value is taken for it', () => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  const errors = [
    new Error('OVER_LIMIT', { cause: thrown }),
    new CodedError('ERR_COMMAND_FAILED', 'a bug'),
    new CodedError('ERR_OUTCOME_UNKNOWN', 'late', found),
  ];
  for (const other of [undefined, null, 'OVER_LIMIT', proxy, ...errors])
    expect([OverLimit.from(other), isRejection(other)]).toEqual([undefined, false]);
  expect(InvalidInput.from(thrown)).toBeUndefined();
});

test('a subclass with a name of its own is still a rejection', () => {
  class OverDailyLimit extends OverLimit {
    override name = 'OverDailyLimit';
  }
  expect(isRejection(new OverDailyLimit('Too much.', { cents: 5 }))).toBe(true);
});

test.each(['', 'ERR_MINE', 'quorate.overloaded', 'A\n', 'x'.repeat(65), 7])('%j is no code', (code) => {
  expect(() => defineRejection(code as string)).toThrow(/option code: .* allowed: 1 to 64 letters/);
});

test('details are required exactly if one of their fields is', () => {
  const Closed = defineRejection('x'.repeat(64));
  const Late = defineRejection<{ byMs?: number }>('too-late');
  expect([new Closed('Closed.').details, new Late('Late.').details]).toEqual([{}, {}]);
  // @ts-expect-error `cents` is required
  new OverLimit('Too much.');
  // @ts-expect-error `cents` is a number
  new OverLimit('Too much.', { cents: '5' });
  expectTypeOf(OverLimit.from(thrown)?.details).toEqualTypeOf<{ cents?: number } | undefined>();
});
