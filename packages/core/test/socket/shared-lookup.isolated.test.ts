import dns from 'node:dns';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from '../../src/async/clock.ts';
import { sharedLookup } from '../../src/socket/shared-lookup.ts';

test('attempts share a lookup, and only a slow answer outlasts it', async () => {
  let nowMs = 0;
  const asked: ((error: null, found: dns.LookupAddress[]) => void)[] = [];
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(systemClock, 'nowMs').mockImplementation(() => nowMs);
  vi.spyOn(dns, 'lookup').mockImplementation((...given) => void asked.push(given.at(-1) as never));
  const lookUp = () => new Promise((resolve) => sharedLookup('a.invalid', {}, (_, found) => resolve(found)));
  const answer = (address: string): void => asked.shift()?.(null, [{ address, family: 4 }]);

  const attempts = [lookUp(), lookUp()];
  nowMs += 30_000;
  answer('127.0.0.1');
  expect([await Promise.all(attempts), asked]).toEqual([['127.0.0.1', '127.0.0.1'], []]);
  nowMs += 1_000;
  expect(await lookUp()).toBe('127.0.0.1');
  nowMs += 1_000;
  for (const address of ['127.0.0.2', '127.0.0.3']) {
    const attempt = lookUp();
    answer(address);
    expect(await attempt).toBe(address);
  }
});
