/** What ranges, counts, `getMany`, `deletePrefix` and `increment` promise. */
import type { RangeOptions } from '@quorate/services';
import { expect } from 'vitest';
import { codeOf, take } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { patient } from '../contract/test-cluster.ts';
import type { KeysTest } from './rig.ts';

const keyAt = (at: number): string => `r/${String(at).padStart(2, '0')}`;

function select(keys: readonly string[], { start, end, after, limit, reverse }: RangeOptions): string[] {
  const isAfter = (key: string): boolean => after === undefined || (reverse ? key < after : key > after);
  const within = keys.filter((key) => key >= (start ?? '') && key < (end ?? 'z') && isAfter(key)).sort();
  return (reverse ? within.reverse() : within).slice(0, limit);
}

export const ranges: KeysTest = {
  name: 'a list returns its range in either direction, also with the writes of a transaction',
  async run({ cluster: { random }, kv }) {
    const keys = range(30).map((at) => keyAt(2 * at));
    await Promise.all([...keys, 'r', 'r0', 'q/1'].map((key) => kv.put(key, key)));
    const bound = () =>
      [undefined, keyAt(random.below(62)), keyAt(random.below(62)), 'a', 's'][random.below(5)];
    for (let round = 0; round < 25; round++) {
      const [start, end, after] = [bound(), bound(), bound()].map((key) =>
        random.chance(0.7) ? key : undefined,
      );
      const limit = random.chance(0.6) ? random.below(8) : undefined;
      const options = { start, end, after, limit, reverse: random.chance(0.5) };
      const listed = await take(kv.list('r/', options));
      expect(
        listed.map(({ value }) => value),
        `the list with ${JSON.stringify(options)}`,
      ).toEqual(select(keys, options));
      const [added, deleted] = [keyAt(2 * random.below(30) + 1), keyAt(2 * random.below(30))];
      const own = select([...keys.filter((key) => key !== deleted), added], options);
      const inTransaction = kv.transact(async (t) => {
        t.put(added, added);
        t.delete(deleted);
        throw await take(t.list('r/', { ...options, keysOnly: true }));
      });
      await expect(inTransaction).rejects.toStrictEqual(
        own.map((key) => ({ key, revision: expect.any(Number) })),
      );
    }
    expect([await kv.count('r/'), await kv.count('r'), await kv.count('none')]).toEqual([30, 32, 0]);
  },
};

export const rangeConflicts: KeysTest = {
  name: 'a transaction conflicts with a write in the range that it has listed, and with no other',
  async run({ kv }) {
    await Promise.all(['{r}/b', '{r}/d', '{r}/f'].map((key) => kv.put(key, 0)));
    const attemptsWith = async (written: string, options: RangeOptions): Promise<number> => {
      let attempts = 0;
      await kv.transact(async (t) => {
        await take(t.list('{r}/', options));
        if (++attempts === 1) await kv.put(`{r}/${written}`, 1);
        for (const key of ['w/0', 'w/1', 'w/2']) t.put(key, 1);
      });
      return attempts;
    };
    const between = { start: '{r}/b', end: '{r}/f' };
    const attempts = [];
    for (const key of ['a', 'b', 'e', 'f']) attempts.push(await attemptsWith(key, between));
    for (const key of ['e', 'f', 'g']) attempts.push(await attemptsWith(key, { reverse: true, limit: 1 }));
    expect(attempts, 'attempts').toEqual([1, 2, 2, 1, 1, 2, 2]);
  },
};

export const oneMoment: KeysTest = {
  name: 'getMany sees one moment',
  async run({ cluster, kv }) {
    const accounts = range(4).map((at) => `account/${at}`);
    await Promise.all(accounts.map((key) => kv.put(key, 0)));
    let isOver = false;
    const writing = (async () => {
      for (let round = 1; !isOver; round++) {
        await kv.transact((t) => {
          for (const key of accounts) t.put(key, round);
        }, patient);
        await cluster.sleep(cluster.random.below(20));
      }
    })();
    for (let round = 0; round < 25; round++) {
      const [missing, ...entries] = await kv.getMany(['missing', ...accounts], patient);
      expect([missing, ...entries.map((entry) => entry?.key)]).toEqual([undefined, ...accounts]);
      expect(new Set(entries.map((entry) => entry?.value)).size, 'moments').toBe(1);
    }
    isOver = true;
    await writing;
  },
};

export const prefixes: KeysTest = {
  name: 'deletePrefix deletes its keys in steps, and counts them',
  async run({ kv }) {
    await Promise.all([...range(1_200).map((at) => `d/${at}`), 'd', 'd0'].map((key) => kv.put(key, 1)));
    expect(await codeOf(kv.deletePrefix(''))).toBe('ERR_OPTION_INVALID');
    const deleting = kv.deletePrefix('d/');
    await kv.put('between', 1);
    expect(await kv.count('d/'), 'keys left after one step').toBeGreaterThan(0);
    expect(await deleting).toBe(1_200);
    expect((await take(kv.list(''))).map(({ key }) => key)).toEqual(['between', 'd', 'd0']);
    expect([await kv.deletePrefix('', { all: true }), await kv.count('')]).toEqual([3, 0]);
  },
};

export const increments: KeysTest = {
  name: 'increments do not conflict, and only the first sets the expiry',
  async run({ cluster, kv }) {
    const results = await Promise.all(range(100).map(() => kv.increment('hot')));
    expect(results.sort((one, other) => one - other)).toEqual(range(100).map((at) => at + 1));
    expect(await kv.increment('hot', -0.5, { ttlMs: 1 })).toBe(99.5);
    await kv.increment('rate', 5, { ttlMs: 60_000 });
    const { expiresAtMs } = (await kv.get('rate')) ?? {};
    await cluster.sleep(100);
    await kv.increment('rate', 1, { ttlMs: 60_000 });
    const entries = await kv.getMany(['hot', 'rate']);
    expect(
      entries.map((entry) => [entry?.value, entry?.expiresAtMs]),
      'expiries',
    ).toEqual([
      [99.5, undefined],
      [6, expiresAtMs],
    ]);
    const lease = await kv.lease();
    await Promise.all([kv.put('text', '1'), kv.put('leased', 1, { lease })]);
    const calls = [
      kv.increment('text'),
      kv.increment('rate', Number.MAX_SAFE_INTEGER),
      kv.increment('leased'),
    ];
    expect(await Promise.all(calls.map(codeOf))).toEqual(['ERR_CONFLICT', 'ERR_CONFLICT', undefined]);
    await lease.revoke();
    expect(await kv.get('leased')).toBeUndefined();
  },
};
