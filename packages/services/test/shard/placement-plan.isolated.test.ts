/** Shards are spread evenly, and no more copies move than have to. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { type Placement, PlacementPlan } from '../../src/shard/placement.ts';
import { shardOf } from '../../src/shard/shard-of.ts';

const namesOf = (count: number, prefix: string): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}-${at}`);
const loadOf = (placement: Placement, node: string): number =>
  placement.filter((members) => members.includes(node)).length;
const place = (shards: number, nodes: readonly string[], replicas: number): Placement =>
  new PlacementPlan(Array(shards).fill([]), nodes).replicate(replicas, []).placement;
const arrivals = (before: Placement, after: Placement): string[] =>
  after.flatMap((members, shard) => members.filter((node) => !before[shard]?.includes(node)));

/** Few shards are a skewed sample of the ring, and each set of names is another ring. */
const cases = [2, 7, 16, 64].flatMap((shards) =>
  [4, 5, 9].flatMap((count) =>
    [1, 3].map((replicas) => ({ shards, replicas, nodes: namesOf(count, `${shards}.${replicas}`) })),
  ),
);

function expectBounded(placement: Placement, nodes: readonly string[], replicas: number): void {
  for (const members of placement) expect(new Set(members).size).toBe(replicas);
  const bound = Math.ceil((1.25 * replicas * placement.length) / nodes.length);
  for (const node of nodes) expect(loadOf(placement, node), 'too many shards').toBeLessThanOrEqual(bound);
}

function expectAllBounded(): void {
  for (const { shards, nodes, replicas } of cases)
    expectBounded(place(shards, nodes, replicas), nodes, replicas);
}

test('no node carries more than 1.25 times the average', expectAllBounded);

test('planted bug: the bound is ignored', () => {
  vi.spyOn(PlacementPlan.prototype, 'loadMax').mockReturnValue(Number.POSITIVE_INFINITY);
  vi.spyOn(PlacementPlan.prototype, 'level').mockReturnThis();
  onTestFinished(() => void vi.restoreAllMocks());
  expect(expectAllBounded).toThrow(/too many shards/);
});

test('a new node takes its share and nothing else moves, also if the moves are planned anew half-way', () => {
  for (const { shards, nodes, replicas } of cases) {
    const level = (from: Placement): Placement =>
      new PlacementPlan(from, [...nodes, 'new']).level().placement;
    const before = place(shards, nodes, replicas);
    const halfWay = level(before).map((members, shard) =>
      shard % 2 === 0 ? members : (before[shard] ?? []),
    );
    const share = Math.floor((shards * replicas) / (nodes.length + 1));
    for (const after of [level(before), level(halfWay)]) {
      expect(arrivals(before, after)).toEqual(Array(share).fill('new'));
      expect(level(after)).toEqual(after);
    }
  }
});

test('only the copies of a lost node move', () => {
  for (const { shards, nodes, replicas } of cases) {
    const [lost = '', ...living] = nodes;
    const before = place(shards, nodes, replicas);
    const after = new PlacementPlan(before, living).replicate(replicas, [lost]).placement;
    expect([loadOf(after, lost), arrivals(before, after).length]).toEqual([0, loadOf(before, lost)]);
    expectBounded(after, living, replicas);
  }
});

test('a lost node keeps the copies that no other can take', () => {
  const before = [['a', 'b', 'c']];
  expect(new PlacementPlan(before, ['a', 'b']).replicate(3, ['c']).level().placement).toEqual(before);
});

test('the shard of a key is what it was when data was stored by it', () => {
  const keys = ['user/42', '{user/42}/cart', 'x{user/42}{y}', '{}user/42', '{{a}}', '{a', 'é😀', '{\ufeff}'];
  expect(keys.map((key) => shardOf(key, 64)).join()).toMatchInlineSnapshot(`"48,48,48,62,8,8,7,24"`);
});
