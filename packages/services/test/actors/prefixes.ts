/** What `prefix` selects of a collection, wherever that is kept. */
import type { GroupSource } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { expect } from 'vitest';
import { all } from '../../../core/test/sequences.ts';
import orders from './prefixes.mjs';

const patient = { timeoutMs: 60_000 };
const ofAda = [
  ['ada'],
  ['ada', -Infinity],
  ['ada', 1],
  ['ada', 1, 'x'],
  ['ada', 2],
  ['ada', ''],
  ['ada', '\uffff\uffff'],
];
const ofOthers = [7, 'ada', ['ad', 1], ['ada\0', 1], ['adam', 1], [1, 'ada']];
const keysOf = (entries: readonly (readonly unknown[])[] = []) => entries.map(([key]) => key);

export async function expectPrefixes(cluster: GroupSource): Promise<void> {
  await using shops = await DurableActors.open(cluster, 'orders', orders, patient);
  const shop = shops.at('a', patient);
  await shop.put([...ofOthers, ...ofAda]);
  for (const [range, keys] of [
    [{ prefix: ['ada'] }, ofAda],
    [{ prefix: ['ada', 1] }, ofAda.slice(2, 4)],
    [{ prefix: ['ada'], from: 1, to: 2 }, ofAda.slice(2, 4)],
    [{ prefix: ['ada'], from: 2 }, [['ada', 2]]],
    [{ prefix: ['ada'], to: 1 }, [['ada', -Infinity]]],
    [{ prefix: ['ada'], to: 'z' }, [['ada', '']]],
    [{ prefix: [], to: 9 }, [[1, 'ada']]],
    [{ prefix: ['a'] }, []],
  ] as const) {
    expect(await shop.keys(range)).toEqual([keys, keys.toReversed()]);
    expect(keysOf(await all(shops.entries('a', 'items', { ...range, ...patient })))).toEqual(keys);
    const read = await shops.read('a', { items: { ...range, reverse: true } }, patient);
    expect(keysOf(read?.collections.items.entries)).toEqual(keys.toReversed());
  }

  const follower = shops.entries('a', 'items', { prefix: ['bo'], follow: true, limit: 2, ...patient });
  const followed = all(follower);
  for (const key of [
    ['bob', 1],
    ['bo', 1],
    ['c', 1],
    ['bo', 2],
  ])
    await shop.put([key]);
  expect(keysOf(await followed)).toEqual([
    ['bo', 1],
    ['bo', 2],
  ]);

  for (const [range, reason] of [
    [{ prefix: 'ada' }, 'an array'],
    [{ prefix: [undefined] }, 'well-formed string'],
    [{ prefix: ['ada'], from: ['ada', 1] }, 'follows prefix'],
    [{ prefix: ['ada'], from: 1, to: 'z' }, 'follows prefix'],
    [{ prefix: ['ada'], form: 1 }, 'form'],
  ] as const) {
    await expect(shop.keys(range)).rejects.toThrow(reason);
    expect(() => shops.entries('a', 'items', range as never)).toThrow(reason);
  }
  await expect(shop.keys({})).rejects.toThrow('{ prefix, from, to }');
}
