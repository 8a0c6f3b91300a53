import { expect, test } from 'vitest';
import { Balancer, HashRing } from '../../src/index.ts';

const nodes = [...'abcde'];
const picks = (balancer: Balancer, length: number): string[] =>
  Array.from({ length }, (_, at) => balancer.pick(`key${at}`));

/** By how many picks the busiest node is ahead of the idlest. */
function spread(picked: readonly string[]): number {
  const counts = nodes.map((node) => picked.filter((one) => one === node).length);
  return Math.max(...counts) - Math.min(...counts);
}

test('hash picks as a ring does', () => {
  const ring = new HashRing(nodes);
  const picked = picks(new Balancer(nodes, { policy: 'hash' }), 100);
  expect(picked).toEqual(picked.map((_, at) => ring.nodeOf(`key${at}`)));
});

test('round-robin takes turns', () => {
  expect(picks(new Balancer(nodes, { policy: 'round-robin' }), 7).join('')).toBe('abcdeab');
});

test('random is about even, and repeats itself only with a seed', () => {
  const draw = (options = {}): string[] =>
    picks(new Balancer(nodes, { policy: 'random', ...options }), 5_000);
  expect(spread(draw({ seed: 1 }))).toBeLessThan(150);
  expect(draw({ seed: 1 })).toEqual(draw({ seed: 1 }));
  expect(draw()).not.toEqual(draw());
});

test('least-loaded keeps the loads close together', () => {
  expect(spread(picks(new Balancer(nodes, { policy: 'least-loaded', seed: 1 }), 5_000))).toBeLessThan(6);
});

test('least-loaded avoids a node that does not answer, also after a done too many', () => {
  const balancer = new Balancer(nodes, { policy: 'least-loaded', seed: 1 });
  balancer.done('c');
  let stuck = 0;
  for (let request = 0; request < 1_000; request++) {
    const node = balancer.pick();
    if (node === 'c') stuck += 1;
    else balancer.done(node);
  }
  expect(stuck).toBe(1);
});

test.each(['hash', 'round-robin', 'random', 'least-loaded'] as const)('%s with one node', (policy) => {
  expect(picks(new Balancer(['a'], { policy }), 2)).toEqual(['a', 'a']);
});
