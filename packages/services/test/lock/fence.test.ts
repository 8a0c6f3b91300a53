/** A fence takes the newest holder of each lock, and none before it. */
import { expect, test } from 'vitest';
import { Fence } from '../../src/lock/fence.ts';

test('a token counts until a higher one of the same lock was seen', () => {
  const fence = new Fence();
  fence.check('a', 7);
  fence.check('b', 9);
  fence.check('a', 7);
  fence.check('a', 8);
  expect(() => fence.check('a', 7)).toThrow(
    expect.objectContaining({ code: 'ERR_LEASE_EXPIRED', details: { name: 'a', token: 7, highest: 8 } }),
  );
});

test.each([0, -1, 1.5, Number.NaN, Number.POSITIVE_INFINITY, '8', undefined])('%s is no token', (token) => {
  expect(() => new Fence().check('a', token as number)).toThrow(
    expect.objectContaining({ code: 'ERR_OPTION_INVALID' }),
  );
});
