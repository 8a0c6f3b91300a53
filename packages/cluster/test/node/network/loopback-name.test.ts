import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { familyWarnings, loopbackWarnings } from '../../../src/hosts/machines/loopback-name.ts';

const [a, b] = ['a', 'b'] as [NodeId, NodeId];

function warnings(ips: Readonly<Record<string, string>>, listen?: string): Promise<readonly string[]> {
  const addresses = [
    [a, 'one:7400'],
    [b, 'two:7400'],
  ] as const;
  return loopbackWarnings({ addresses, here: [a], listen }, async (host) => {
    const address = ips[host];
    if (address === undefined) throw new Error('ENOTFOUND');
    return { address };
  });
}

test.for(['127.0.1.1', '::1'])('a member whose name alone resolves to %s is warned', async (one) => {
  expect(await warnings({ one, two: '10.0.0.2' })).toEqual([
    `one resolves to the loopback address ${one} on this machine, so other machines cannot connect to a: correct /etc/hosts, or set listen to :7400`,
  ]);
});

test('there is no warning on one machine, with listen, with a real address, or for names that do not resolve', async () => {
  expect(await warnings({ one: '127.0.0.1', two: '127.0.0.1' })).toEqual([]);
  expect(await warnings({ one: '127.0.1.1', two: '10.0.0.2' }, '0.0.0.0:7400')).toEqual([]);
  expect(await warnings({ one: '10.0.0.1', two: '10.0.0.2' })).toEqual([]);
  expect(await warnings({ one: '127.0.1.1' })).toEqual([]);
  expect(await warnings({})).toEqual([]);
});

test.each([
  ['[::1]:7400', '0.0.0.0:7400', [expect.stringContaining('set listen to :7400')]],
  ['[::1]:7400', ':7400', []],
  ['127.0.0.1:7400', '0.0.0.0:7400', []],
])(
  'a member at %s that listens on %s is warned only if the families differ',
  async (address, listen, expected) => {
    expect(await familyWarnings({ addresses: [[a, address]], here: [a], listen })).toEqual(expected);
  },
);
