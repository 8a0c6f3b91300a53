// @module-tag slow
/** What each call of `Kv` does. */
import { expect, test } from 'vitest';
import { Kv, servicesGroupName, type Transaction } from '../../src/index.ts';
import { codeOf, onCalmCluster, take } from '../calm-cluster.ts';
import { intercepted } from '../intercept.ts';

const keysOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `k/${10_000 + at}`);

test(
  'a value comes back as it was at the call',
  onCalmCluster(async ({ kv }) => {
    for (const value of [
      null,
      false,
      0.5,
      '',
      'ü😀',
      new Uint8Array(0),
      Uint8Array.of(1),
      [[]],
      { refused: 'no' },
    ]) {
      const revision = await kv.put('__proto__', value);
      expect(await kv.get('__proto__')).toEqual({ key: '__proto__', value, revision });
    }
    const value = { n: 1 };
    const put = kv.put('object', value);
    value.n = 2;
    await put;
    expect((await kv.get('object'))?.value).toEqual({ n: 1 });
  }),
);

test(
  'a conflict names the revision that is there',
  onCalmCluster(async ({ kv }) => {
    const revision = await kv.put('a', 1, { ifRevision: 0 });
    await expect(kv.put('a', 2, { ifRevision: 0 })).rejects.toMatchObject({
      code: 'ERR_CONFLICT',
      details: { revision },
    });
    expect(await codeOf(kv.delete('a', { ifRevision: revision + 1 }))).toBe('ERR_CONFLICT');
    expect([await kv.delete('a', { ifRevision: revision }), await kv.delete('a')]).toEqual([true, false]);
  }),
);

test(
  'a list goes over pages, and shows neither other prefixes nor names',
  onCalmCluster(async ({ kv, names }) => {
    await names.write('/file', 1);
    await Promise.all(['k', 'k0', ...keysOf(2_000).reverse()].map((key) => kv.put(key, 1)));
    expect((await take(kv.list('k/'))).map(({ key }) => key)).toEqual(keysOf(2_000));
    expect(await take(kv.list(''))).toHaveLength(2_002);
    await Promise.all(['j\uffff\uffff', '\uffff'].map((key) => kv.put(key, 1)));
    for (const prefix of ['j\uffff', '\uffff']) expect(await take(kv.list(prefix))).toHaveLength(1);
  }),
);

test(
  'closing takes the keys of its leases, but not one that was written again, and ends its watches',
  onCalmCluster(async ({ cluster, kv }) => {
    const other = await Kv.open(cluster);
    const lease = await other.lease();
    await Promise.all([
      other.put('goes', 1, { lease }),
      other.put('stays', 1, { lease }),
      other.put('stays', 2),
    ]);
    const watched = take(other.watch('none'));
    await other.close();
    expect([await watched, lease.signal.aborted]).toEqual([[], true]);
    expect(await take(kv.list(''))).toMatchObject([{ key: 'stays' }]);
    expect(await codeOf(kv.put('late', 1, { lease }))).toBe('ERR_LEASE_EXPIRED');
    expect(await codeOf(other.get('stays'))).toBe('ERR_STOPPED');
  }),
);

test(
  'a watch sees the write behind it, though its own start was lost on the way',
  onCalmCluster(async ({ cluster, kv }) => {
    await kv.put('before', 1);
    await cluster.faults.isolate('app');
    const changes = kv.watch('');
    await cluster.sleep(10);
    await cluster.faults.heal();
    await kv.put('after', 1);
    await cluster.sleep(1_000);
    await kv.put('later', 1);
    expect(await take(changes, 1)).toMatchObject([{ key: 'after' }]);
  }),
);

test(
  'a watch resumes in the middle of the present entries',
  onCalmCluster(async ({ kv }) => {
    for (const key of ['a', 'b', 'c']) await kv.put(key, 'old');
    const [first] = await take(kv.watch('', { initial: true }), 1);
    for (const key of ['a', 'b']) await kv.put(key, 'new');
    const rest = await take(kv.watch('', { initial: true, from: first?.cursor }), 3);
    expect(rest.map(({ key, value }) => `${key} ${value}`)).toEqual(['c old', 'a new', 'b new']);
  }),
);

test(
  'the changes of others do not push a quiet watch out of the history, also under another leader',
  onCalmCluster(async ({ cluster, kv }) => {
    const changes = kv.watch('quiet');
    for (let count = 0; count < 34; count++) await kv.put('busy', new Uint8Array(2 ** 20));
    await cluster.faults.kill(await cluster.leader(servicesGroupName));
    await kv.put('quiet', 1);
    expect(await take(changes, 1)).toMatchObject([{ key: 'quiet' }]);
    await expect(take(kv.watch('', { from: '0' }))).rejects.toMatchObject({
      code: 'ERR_COMPACTED',
      details: { oldest: '3' },
    });
  }),
);

test(
  'a watch that waits ends by its signal, its deadline, or a cursor of another store',
  onCalmCluster(async ({ cluster, kv }) => {
    const abort = new AbortController();
    cluster.clock.after(100, () => abort.abort());
    expect(await codeOf(take(kv.watch('', { signal: abort.signal })))).toBe('ERR_ABORTED');
    expect(await codeOf(take(kv.watch('', { timeoutMs: 100 })))).toBe('ERR_ASK_TIMEOUT');
    expect(await codeOf(take(kv.watch('', { from: '999' })))).toBe('ERR_OPTION_INVALID');
  }),
);

test(
  'a transaction reads its own writes, also in a list of several pages',
  onCalmCluster(async ({ kv }) => {
    await Promise.all(keysOf(1_500).map((key) => kv.put(key, 'old')));
    const seen = await kv.transact(async (t) => {
      for (const key of ['k/0', 'k/10999', 'k/10999+', 'k/z']) t.put(key, 'new');
      t.delete('k/11000');
      expect([await t.get('k/11000'), (await t.get('k/0'))?.value]).toEqual([undefined, 'new']);
      return take(t.list('k/'));
    });
    expect(seen).toHaveLength(1_502);
    expect(await take(kv.list('k/'))).toMatchObject(seen.map(({ key, value }) => ({ key, value })));
  }),
);

test(
  'a transaction that threw because it saw two moments is run again',
  onCalmCluster(async ({ kv }) => {
    const both = await kv.transact(async (t) => {
      const a = await t.get('a');
      if (a === undefined) await Promise.all([kv.put('a', 1), kv.put('b', 1)]);
      if (a?.value !== (await t.get('b'))?.value) throw new Error('they differ');
      return a?.value;
    });
    expect(both).toBe(1);
  }),
);

test(
  'a hundred transactions on one key all get their turn',
  onCalmCluster(async ({ kv }) => {
    await Promise.all(
      keysOf(100).map(() =>
        kv.transact(async (t) => t.put('n', ((await t.get<number>('n'))?.value ?? 0) + 1)),
      ),
    );
    expect((await kv.get('n'))?.value).toBe(100);
  }),
);

test(
  'a transaction that fails says why, and writes nothing',
  onCalmCluster(async ({ cluster, kv }) => {
    const failure = (rest: (t: Transaction) => unknown, options = {}): Promise<unknown> =>
      codeOf(
        kv.transact((t) => {
          t.put('written', 1);
          return rest(t);
        }, options),
      );
    expect(await failure(() => Promise.reject('mine'))).toBe('mine');
    expect(await failure(() => cluster.sleep(6_000))).toBe('ERR_ASK_TIMEOUT');
    expect(await failure((t) => t.get('hot').then(() => kv.put('hot', 1)))).toBe('ERR_CONFLICT');
    expect(await failure((t) => t.put('leased', 1, { lease: { id: 999_999 } }))).toBe('ERR_LEASE_EXPIRED');
    expect(await failure(() => undefined, { lock: { name: 'none', token: 1 } })).toBe('ERR_LEASE_EXPIRED');
    expect(await codeOf(kv.transact(() => 1, { lock: { name: 'none', token: 1 } }))).toBe(
      'ERR_LEASE_EXPIRED',
    );
    const ended = await kv.transact((t) => t);
    expect(() => ended.put('written', 1)).toThrow('the transaction has ended');
    expect(await kv.get('written')).toBeUndefined();
  }),
);

test(
  'a list ends at its deadline also within a page',
  onCalmCluster(async ({ cluster, kv }) => {
    await Promise.all([kv.put('a', 1), kv.put('b', 1)]);
    const entries = kv.list('', { timeoutMs: 100 })[Symbol.asyncIterator]();
    await entries.next();
    await cluster.sleep(200);
    expect(await codeOf(entries.next())).toBe('ERR_ASK_TIMEOUT');
  }),
);

test(
  'a list in a transaction follows what the loop over it deletes and overwrites',
  onCalmCluster(async ({ kv }) => {
    await Promise.all(['a', 'b', 'c'].map((key) => kv.put(key, 'old')));
    const seen: unknown[] = [];
    await kv.transact(async (t) => {
      for await (const { key, value } of t.list('')) {
        seen.push(`${key} ${value}`);
        t.delete('b');
        t.put('c', 'new');
      }
    });
    expect(seen).toEqual(['a old', 'c new']);
  }),
);

test(
  'puts that are made together each have their own revision, place and deadline',
  onCalmCluster(async ({ cluster, kv }) => {
    const revisions = await Promise.all(keysOf(1_500).map((key) => kv.put(key, key)));
    expect(await take(kv.list('k/'))).toEqual(
      keysOf(1_500).map((key, at) => ({ key, value: key, revision: revisions[at] })),
    );
    expect((await Promise.all([kv.put('a', 1), kv.delete('a')]))[1]).toBe(true);
    await cluster.faults.isolate('app');
    const [hurried, patient] = [kv.put('a', 1, { timeoutMs: 100 }), kv.put('b', 1)];
    expect(await codeOf(hurried)).toBe('ERR_OUTCOME_UNKNOWN');
    await cluster.faults.heal();
    expect(await codeOf(patient)).toBeUndefined();
  }),
);

test(
  'calls that share a command each have their own result, in their order',
  onCalmCluster(async ({ cluster }) => {
    let sent = 0;
    const kv = await Kv.open(intercepted(cluster, (_, __, at) => at === 0 && sent++));
    const revision = await kv.put('a', 0);
    sent = 0;
    const results = await Promise.all([
      kv.put('a', 1, { ifRevision: revision }),
      codeOf(kv.put('a', 2, { ifRevision: revision })),
      kv.delete('a'),
      kv.delete('a'),
      kv.put('a', 3),
    ]);
    expect(results).toEqual([revision + 1, 'ERR_CONFLICT', true, false, revision + 3]);
    await Promise.all(keysOf(100).map((key) => kv.transact(async (t) => t.put(key, await t.get('a')))));
    // One command for the first calls, and a query and a command for the transactions.
    expect(sent).toBe(3);
  }),
);

test(
  'the signal of a call ends none of its neighbours',
  onCalmCluster(async ({ kv }) => {
    const ending = new AbortController();
    const puts = [kv.put('a', 1), kv.put('b', 1, { signal: ending.signal }), kv.put('c', 1)];
    ending.abort();
    expect(await Promise.all(puts.map(codeOf))).toEqual([undefined, 'ERR_ABORTED', undefined]);
    expect(await take(kv.list(''))).toMatchObject([{ key: 'a' }, { key: 'c' }]);
  }),
);

test(
  'a transaction that is too large for a command fails alone',
  onCalmCluster(async ({ kv }) => {
    // Its keys and values alone are just allowed.
    const value = 'x'.repeat(2 ** 20 - 'k/10000'.length);
    const calls = [1, 16, 1].map((count) =>
      kv.transact((t) => keysOf(count).map((key) => t.put(key, count === 1 ? 1 : value))),
    );
    expect(await Promise.all(calls.map(codeOf))).toEqual([undefined, 'ERR_OPTION_INVALID', undefined]);
  }),
);

test(
  'a transaction reads more at once than one answer holds',
  onCalmCluster(async ({ kv }) => {
    const keys = keysOf(8);
    for (const key of keys) await kv.put(key, key.repeat(100_000));
    const read = await kv.transact((t) => Promise.all([...keys, 'none'].map((key) => t.get<string>(key))));
    expect(read.map((entry) => entry?.value.slice(-7))).toEqual([...keys, undefined]);
  }),
);
