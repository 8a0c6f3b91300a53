import { expect, test } from 'vitest';
import { Balancer, HashRing, jumpHash, rendezvousHash } from '../../src/index.ts';

test.each<[string, () => unknown]>([
  ['nodes', () => new HashRing('abc' as never)],
  ['nodes', () => new HashRing(['a', 'a'])],
  ['nodes', () => new HashRing([''])],
  ['options', () => new HashRing(['a'], null as never)],
  ['points', () => new HashRing(['a'], { points: 0 })],
  ['points', () => new HashRing(['a'], { points: 1e9 })],
  ['weights', () => new HashRing(['a'], { weights: new Map() as never })],
  ['weights.a', () => new HashRing(['a'], { weights: { a: Number.NaN } })],
  ['weights.a', () => new HashRing(['a'], { weights: { a: 0 } })],
  ['weights.b', () => new HashRing(['a'], { weights: { a: 600 } }).add('b')],
  ['weights.b', () => new HashRing(['a', 'b'], { weights: { a: 1e-9 } })],
  ['node', () => new HashRing([]).add(7 as never)],
  ['node', () => new HashRing([]).remove('')],
  ['key', () => new HashRing(['a']).nodeOf('k'.repeat(1_025))],
  ['count', () => new HashRing(['a']).nodesOf('k', 0)],
  ['key', () => jumpHash(7 as never, 3)],
  ['key', () => jumpHash(-1n, 3)],
  ['key', () => jumpHash(2n ** 64n, 3)],
  ['key', () => jumpHash('\ud800', 3)],
  ['buckets', () => jumpHash(1n, 0)],
  ['buckets', () => jumpHash(1n, 2 ** 31)],
  ['key', () => rendezvousHash('', ['a'])],
  ['nodes', () => rendezvousHash('k', [])],
  ['nodes', () => new Balancer([], { policy: 'random' })],
  ['policy', () => new Balancer(['a'], undefined as never)],
  ['policy', () => new Balancer(['a'], { policy: 'fastest' as never })],
  ['seed', () => new Balancer(['a'], { policy: 'random', seed: 0.5 })],
  ['key', () => new Balancer(['a'], { policy: 'hash' }).pick()],
  ['node', () => new Balancer(['a'], { policy: 'random' }).done('b')],
])('bad input %# is refused with the name %s', (option, call) => {
  const details = expect.objectContaining({ option });
  expect(call).toThrow(expect.objectContaining({ code: 'ERR_OPTION_INVALID', details }));
});
