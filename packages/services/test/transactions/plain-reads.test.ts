// @module-tag slow
/** The function of a transaction calls `kv` instead of `t`. */
import { simulateCluster } from '@quorate/simulation';
import { describe, expect, test } from 'vitest';
import { Kv, serviceStateMachines, type Transaction } from '../../src/index.ts';
import { take } from '../calm-cluster.ts';

type Work = (kv: Kv, t: Transaction) => Promise<unknown>;

async function onStore(shards: number, play: (kv: Kv) => Promise<void>): Promise<void> {
  const options = { seed: 1, nodes: 1, faults: false, stateMachines: serviceStateMachines };
  await simulateCluster(options, async (cluster) => {
    await using kv = await Kv.open(cluster, shards > 1 ? { shards, replicas: 1 } : {});
    await play(kv);
  });
}

/** How often a function runs that does `work` and writes `key`, if another caller changes that key during its first run. */
async function runsOf(kv: Kv, key: string, work: Work): Promise<number> {
  await kv.deletePrefix('k/');
  await Promise.all([kv.put('k/b', 0), kv.put('k/d', 0)]);
  let runs = 0;
  let disturb = (): void => undefined;
  const disturbed = new Promise<void>((resolve) => (disturb = resolve)).then(async () => {
    await kv.get(key);
    await kv.put(key, 1);
  });
  await kv.transact(async (t) => {
    runs += 1;
    await work(kv, t);
    disturb();
    await disturbed;
    t.put(key, 2);
  });
  return runs;
}

const cases: [name: string, key: string, runs: number, work: Work][] = [
  ['get', 'k/b', 2, (kv) => kv.get('k/b')],
  ['get of an absent key', 'k/a', 2, (kv) => kv.get('k/a')],
  ['getMany', 'k/d', 2, (kv) => kv.getMany(['k/a', 'k/b', 'k/d'])],
  ['list', 'k/d', 2, (kv) => take(kv.list('k/'))],
  ['a key that a list did not find', 'k/e', 2, (kv) => take(kv.list('k/'))],
  ['a gap before the limit of a list', 'k/c', 2, (kv) => take(kv.list('k/', { limit: 2, reverse: true }))],
  ['a key beyond the limit of a list', 'k/d', 1, (kv) => take(kv.list('k/', { limit: 1 }))],
  ['both ways to read', 'k/b', 2, (kv, t) => Promise.all([kv.get('k/b'), t.get('k/b')])],
  ['a read after its own put', 'k/b', 2, (kv) => kv.put('k/b', 5).then(() => kv.get('k/b'))],
  ["only another caller's read", 'k/b', 1, async () => undefined],
  ['a read of another key', 'k/b', 1, (kv) => kv.get('k/d')],
  ['a weak read', 'k/b', 1, (kv) => kv.get('k/b', { consistency: 'eventual' })],
  ['its own put', 'k/b', 1, (kv) => kv.get('k/b').then(() => kv.put('k/b', 5))],
  ['its own put beside the read', 'k/b', 1, (kv) => Promise.all([kv.put('k/b', 5), kv.get('k/b')])],
  ['its own increment', 'k/a', 1, (kv) => take(kv.list('k/')).then(() => kv.increment('k/a'))],
  ['its own delete', 'k/b', 1, (kv) => kv.get('k/b').then(() => kv.delete('k/b'))],
  ['its own deletePrefix', 'k/b', 1, (kv) => take(kv.list('k/')).then(() => kv.deletePrefix('k/'))],
  ['its deletePrefix of other keys', 'k/b', 2, (kv) => kv.get('k/b').then(() => kv.deletePrefix('k/d'))],
  ['a read after its deletePrefix', 'k/b', 2, (kv) => kv.deletePrefix('k/').then(() => kv.get('k/b'))],
  [
    'its own revocation of a lease',
    'k/b',
    1,
    async (kv) => {
      await using lease = await kv.lease();
      await kv.put('k/b', 5, { lease });
      await kv.get('k/b');
    },
  ],
  ['a read of an inner transaction', 'k/b', 2, (kv) => kv.transact((t) => t.get('k/b'))],
  ['a get in an inner transaction', 'k/b', 2, (kv) => kv.transact(() => kv.get('k/b'))],
  ['a list in an inner transaction', 'k/a', 2, (kv) => kv.transact(() => take(kv.list('k/')))],
  [
    'a put in an inner transaction',
    'k/b',
    1,
    (kv) => kv.get('k/b').then(() => kv.transact(() => kv.put('k/b', 5))),
  ],
  ['its own transaction', 'k/b', 1, (kv) => kv.get('k/b').then(() => kv.transact((t) => t.put('k/b', 5)))],
];

describe.each([1, 4])('with %i shards', (shards) => {
  test('a write conflicts only with a change since a read of the function itself', () =>
    onStore(shards, async (kv) => {
      for (const [name, key, runs, work] of cases) expect(await runsOf(kv, key, work), name).toBe(runs);
    }));

  test('concurrent deposits that read with kv all count', () =>
    onStore(shards, async (kv) => {
      const balance = async () => (await kv.get<number>('balance'))?.value ?? 0;
      const deposit = (at: number) =>
        kv.transact(async (t) => {
          if (at % 2 === 0) await t.get('balance');
          t.put('balance', (await balance()) + 1);
          t.put(`receipt/${at}`, true);
        });
      await Promise.all(Array.from({ length: 20 }, (_, at) => deposit(at)));
      expect(await balance()).toBe(20);
    }));
});
