import { expect, test } from 'vitest';
import { MemberAddress } from '../../../src/node/network/member-address.ts';

function failingAttempts(address: MemberAddress, count: number): string[] {
  return Array.from({ length: count }, () => {
    const { next } = address;
    address.failedAt(next);
    return next;
  });
}

test('the two addresses take turns, and a reported one is passed on only after it has worked', () => {
  const address = new MemberAddress('old:1', 'new:1');
  expect(failingAttempts(address, 3)).toEqual(['old:1', 'new:1', 'old:1']);
  expect(address.known).toBe('old:1');
  address.reachedAt('new:1', 'new:1');
  expect([address.known, address.next]).toEqual(['new:1', 'new:1']);
});

test('a tunnel is bypassed only when the member behind it has moved', () => {
  const address = new MemberAddress('tunnel:1', 'private:1');
  address.reachedAt('tunnel:1', 'private:1');
  expect(failingAttempts(address, 2)).toEqual(['tunnel:1', 'tunnel:1']);
  address.report('new:1');
  expect(failingAttempts(address, 2)).toEqual(['new:1', 'tunnel:1']);
});
