// @module-tag slow
// @module-tag nightly
/** Servers, keys and checksum are from ketama.servers, ketama_test.c and test.sh of github.com/RJ/ketama. */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { HashRing } from '../../src/index.ts';
import { pointCount, positionOfKey, positionsOfNode } from '../../src/shard/ketama.ts';

test('a million keys go to the same points of eight weighted servers as with libketama', () => {
  const servers = [600, 300, 200, 350, 1_000, 800, 950, 100].map(
    (weight, at) => [`10.0.1.${at + 1}:11211`, weight] as const,
  );
  const averageWeight = 537.5;
  const weights = Object.fromEntries(servers);
  const ring = new HashRing(Object.keys(weights), { weights });
  const positions = new Map<string, number[]>(
    servers.map(([node, weight]) => [
      node,
      positionsOfNode(node, pointCount(160, weight / averageWeight)).sort((a, b) => a - b),
    ]),
  );
  const output = createHash('md5').update('\n');
  for (let key = 0; key < 1_000_000; key++) {
    const position = positionOfKey(`${key}`);
    const node = ring.nodeOf(`${key}`);
    const ofNode = positions.get(node) ?? [];
    output.update(`${position} ${ofNode.find((point) => point >= position) ?? ofNode[0]} ${node}\n`);
  }
  expect(output.digest('hex')).toBe('5672b131391f5aa2b280936aec1eea74');
});
