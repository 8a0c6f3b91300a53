/** What the port `Store` promises. Both engines run these same tests, on their twins and on real servers. */

import type { CodedError } from '@quorate/core';
import type { Operation, ScanOptions, Store, Stored, StoreUse } from '@quorate/storage/stores/store';
import { expect, test } from 'vitest';

export const quotaBytes = 8 * 2 ** 20;

export interface Subject {
  /** Not used by an earlier test; it ends in a slash. */
  readonly prefix: string;
  /** The store is closed after the test. */
  open(access?: StoreUse['access']): Promise<Store>;
  pause(ms: number): Promise<void>;
  /** Only etcd has these. Its quota is {@link quotaBytes}. */
  compact?(): Promise<void>;
  freeSpace?(): Promise<void>;
  /** Makes all members unreachable during the work. */
  whileDown(work: () => Promise<void>): Promise<void>;
}

const put = (key: string, text = ''): Operation => ({ put: key, value: Buffer.from(text) });
const shown = ({ key, value, revision, version }: Stored) => [
  key,
  `${Buffer.from(value)}`,
  revision,
  version,
];

async function scanned(store: Store, prefix: string, options: ScanOptions): Promise<Stored[]> {
  const all: Stored[] = [];
  for await (const stored of store.scan(prefix, options)) all.push(stored);
  return all;
}

function watched(store: Store, prefix: string, from: number) {
  const puts: Stored[] = [];
  const ends: CodedError[] = [];
  const cancel = store.watch(
    prefix,
    from,
    (heard) => puts.push(...heard),
    (why) => ends.push(why),
  );
  return { puts, ends, cancel };
}

async function read(store: Store, key: string): Promise<Stored | undefined> {
  return (await store.transact([], [{ get: key }])).found.get(key);
}

interface Case extends Subject {
  readonly store: Store;
  until(isSo: () => boolean | Promise<boolean>): Promise<void>;
}

export function testStore(
  withSubject: (work: (subject: Subject) => Promise<void>) => Promise<void>,
  engine: 'etcd' | 'postgres' = 'etcd',
): void {
  const holds = (name: string, work: (given: Case) => Promise<void>): void =>
    test(name, () =>
      withSubject(async (subject) => {
        const until: Case['until'] = async (isSo) => {
          for (let waitedMs = 0; !(await isSo()); waitedMs += 50) {
            if (waitedMs > 60_000) throw new Error(`never became true: ${isSo}`);
            await subject.pause(50);
          }
        };
        await work({ ...subject, store: await subject.open(), until });
      }),
    );
  const holdsOn = (only: typeof engine) => (only === engine ? holds : () => undefined);

  holds('a transaction has one revision, and its gets see its earlier puts', async ({ store, prefix }) => {
    const [a, b] = [`${prefix}a`, `${prefix}b`];
    const { revision, clusterId } = await store.transact([], [put(a, 'one')]);
    const outcome = await store.transact([], [{ get: b }, put(a, 'two'), put(b), { get: a }]);
    expect(outcome).toMatchObject({ succeeded: true, revision: revision + 1, clusterId });
    expect([...outcome.found.values()].map(shown)).toEqual([[a, 'two', revision + 1, 2]]);
    const empty = await read(store, b);
    expect(empty && shown(empty)).toEqual([b, '', revision + 1, 1]);
    expect(empty?.value).toBeInstanceOf(Uint8Array);
    expect(clusterId).toMatch(/^[1-9]\d*$/);
  });

  holds('if a guard fails, nothing is written and the gets still run', async ({ store, prefix }) => {
    const [a, b] = [`${prefix}a`, `${prefix}b`];
    const { revision } = await store.transact([{ key: a, revision: 0 }], [put(a, 'one')]);
    const right = { key: a, revision };
    for (const wrong of [
      { key: a, revision: 0 },
      { key: a, revision: revision - 1 },
      { key: b, revision },
    ]) {
      const outcome = await store.transact([right, wrong], [put(b), { remove: a }, { get: a }, { get: b }]);
      expect(outcome).toMatchObject({ succeeded: false, revision });
      expect([...outcome.found.keys()]).toEqual([a]);
    }
    expect(await store.transact([right, { key: b, revision: 0 }], [put(b)])).toMatchObject({
      succeeded: true,
    });
  });

  holds('a removal takes a key or a range, and restarts the version', async ({ store, prefix }) => {
    const keys = ['a', 'ab', 'b', 'c', 'd'].map((name) => prefix + name);
    const putAll = keys.map((key) => put(key));
    const { revision } = await store.transact([], putAll);
    const removals = [{ remove: `${prefix}a` }, { remove: `${prefix}b`, until: `${prefix}d` }];
    expect((await store.transact([], removals)).revision).toBe(revision + 1);
    const emptyRange = { remove: `${prefix}d`, until: `${prefix}d` };
    expect((await store.transact([], [...removals, emptyRange])).revision).toBe(revision + 1);
    await store.transact([], putAll);
    expect((await scanned(store, prefix, { pageKeys: 9 })).map(({ version }) => version)).toEqual([
      1, 2, 1, 1, 2,
    ]);
  });

  holds('a scan returns its keys in order across pages, and no others', async ({ store, prefix }) => {
    const keys = Array.from({ length: 100 }, (_, at) => `${prefix}log/${at}`);
    const isOld = (key: string): boolean => key.endsWith('3');
    const outside = [put(`${prefix}log`), put(`${prefix}log0`)];
    const { revision } = await store.transact([], [...keys.map((key) => put(key, key)), ...outside]);
    const newer = keys.filter((key) => !isOld(key)).map((key) => put(key, key));
    await store.transact([], newer);
    const expected = keys
      .sort()
      .map((key) => (isOld(key) ? [key, key, revision, 1] : [key, key, revision + 1, 2]));
    for (const pageKeys of [7, 100, 1_000]) {
      const scan = async (options = {}) =>
        (await scanned(store, `${prefix}log/`, { pageKeys, ...options })).map(shown);
      expect(await scan()).toEqual(expected);
      expect(await scan({ keysOnly: true })).toEqual(expected.map(([key, , ...rest]) => [key, '', ...rest]));
      expect(await scan({ afterRevision: revision })).toEqual(expected.filter(([, , at]) => at !== revision));
      expect(await scan({ afterRevision: revision + 1 })).toEqual([]);
    }
  });

  holdsOn('postgres')(
    'a fetch ends before a value that has changed, and with the value that fills its page',
    async ({ store, prefix }) => {
      const write = async (name: string, value: Uint8Array) => {
        const key = prefix + name;
        return { key, revision: (await store.transact([], [{ put: key, value }])).revision };
      };
      const small = [await write('b', Uint8Array.of(1)), await write('a', Uint8Array.of(0, 255))];
      const changed = await write('c', Uint8Array.of(2));
      const current = await write('c', Uint8Array.of(3));
      expect(await store.fetch?.([...small, changed, current])).toEqual([Buffer.of(1), Buffer.of(0, 255)]);
      const large = await write('large', new Uint8Array(300_000));
      expect((await store.fetch?.(Array(20).fill(large)))?.length).toSatisfy(
        (count: number) => count >= 2 && count <= 4,
      );
    },
  );

  holdsOn('postgres')(
    'a frozen store reads one revision, and cannot write',
    async ({ store, prefix, open }) => {
      const [a, b, c] = [`${prefix}a`, `${prefix}b`, `${prefix}c`];
      const { revision } = await store.transact([], [put(a, 'then'), put(b, 'then')]);
      const reader = await open('read');
      expect(await reader.freeze?.()).toBe(revision);
      await store.transact([], [put(a, 'now'), { remove: b }, put(c, 'now')]);
      expect((await scanned(reader, prefix, { pageKeys: 1 })).map(shown)).toEqual(
        [a, b].map((key) => [key, 'then', revision, 1]),
      );
      await expect(reader.transact([], [put(a)])).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });
    },
  );

  holdsOn('etcd')('a past revision can be read until it is compacted', async ({ store, prefix, compact }) => {
    const [a, b, c] = [`${prefix}a`, `${prefix}b`, `${prefix}c`];
    const { revision: atRevision } = await store.transact([], [put(a, 'then'), put(b, 'then')]);
    await store.transact([], [put(a, 'now'), { remove: b }, put(c, 'now')]);
    const gets = [a, b, c].map((get) => ({ get, atRevision }));
    const expected = [a, b].map((key) => [key, 'then', atRevision, 1]);
    expect([...(await store.transact([], gets)).found.values()].map(shown)).toEqual(expected);
    expect((await scanned(store, prefix, { pageKeys: 1, atRevision })).map(shown)).toEqual(expected);
    await compact?.();
    await expect(store.transact([], gets)).rejects.toMatchObject({ code: 'ERR_COMPACTED' });
    await expect(scanned(store, prefix, { pageKeys: 1, atRevision })).rejects.toMatchObject({
      code: 'ERR_COMPACTED',
    });
  });

  holdsOn('etcd')('a request beyond the limits is rejected and has no effect', async ({ store, prefix }) => {
    const key = `${prefix}a`;
    const many = (count: number): Operation[] => Array.from({ length: count }, (_, at) => put(prefix + at));
    const invalid: Operation[][] = [
      many(129),
      [{ put: key, value: new Uint8Array(1.5 * 2 ** 20) }],
      [{ put: key, value: new Uint8Array(3 * 2 ** 20) }],
      [put(key), put(key)],
      [{ remove: prefix, until: `${prefix}z` }, put(key)],
    ];
    for (const operations of invalid)
      await expect(store.transact([], operations)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    expect(await scanned(store, prefix, { pageKeys: 9 })).toEqual([]);
    await store.transact([], [...many(127), { put: key, value: new Uint8Array(1.4 * 2 ** 20) }]);
    expect((await read(store, key))?.value.byteLength).toBe(Math.floor(1.4 * 2 ** 20));
    await store.transact([], [{ remove: key }]);
  });

  holds('a watch reports past and new puts of its prefix in order, until it is cancelled', async (given) => {
    const { store, prefix, until } = given;
    const [a, b] = [`${prefix}in/a`, `${prefix}in/b`];
    const { revision } = await store.transact([], [put(a, 'too early')]);
    await store.transact([], [put(b, 'past'), put(`${prefix}out`), put(a, 'past')]);
    const watch = watched(store, `${prefix}in/`, revision + 1);
    const witness = watched(store, `${prefix}in/`, revision + 1);
    // PostgreSQL keeps no former values, so it reports a put only until that is overwritten.
    await until(() => witness.puts.length >= 2);
    await store.transact([], [{ remove: a }]);
    await store.transact([], [put(a, 'new')]);
    await until(() => watch.puts.length >= 3);
    watch.cancel();
    await store.transact([], [put(a, 'too late')]);
    await until(() => witness.puts.length >= 4);
    expect(watch.puts.map(shown)).toEqual([
      [b, 'past', revision + 1, 1],
      [a, 'past', revision + 1, 2],
      [a, 'new', revision + 3, 1],
    ]);
    expect(watch.ends).toEqual([]);
  });

  holdsOn('etcd')('a compaction ends a watch from before it, and keeps the keys', async (given) => {
    const { store, prefix, until, compact } = given;
    const { revision } = await store.transact([], [put(`${prefix}a`, 'kept')]);
    await store.transact([], [put(`${prefix}b`)]);
    await compact?.();
    // This read also makes the member apply the compaction, which a watch would not wait for.
    expect((await read(store, `${prefix}a`))?.revision).toBe(revision);
    const watch = watched(store, prefix, revision);
    await until(() => watch.ends.length > 0);
    expect(watch).toMatchObject({
      puts: [],
      ends: [{ code: 'ERR_NO_QUORUM', message: expect.stringContaining('compacted') }],
    });
  });

  holds('turning to the next member ends each watch once', async ({ store, prefix, until }) => {
    const { revision } = await store.transact([], [put(`${prefix}a`)]);
    const watch = watched(store, prefix, revision);
    await until(() => watch.puts.length > 0);
    store.moveOn();
    store.moveOn();
    await store.transact([], [put(`${prefix}b`)]);
    expect(watch).toMatchObject({ puts: [{ revision }], ends: [{ code: 'ERR_NO_QUORUM' }] });
  });

  holds('a presence key is written when it changes, and removed by a close', async (given) => {
    const { store, prefix, open } = given;
    const [key, other] = [`${prefix}here`, await open()];
    for (const text of ['one', 'one', 'two']) await other.showPresence(key, Buffer.from(text));
    expect(await read(store, key)).toMatchObject({ version: 2 });
    const watch = watched(other, prefix, 1e9);
    await other.close();
    await given.until(async () => (await read(store, key)) === undefined);
    await expect(read(other, key)).rejects.toMatchObject({ code: 'ERR_STOPPED' });
    expect(watch.ends).toEqual([]);
  });

  holds('a presence key expires unless it is shown again, and then comes back', async (given) => {
    const { store, prefix, open, until } = given;
    const [kept, left, value] = [`${prefix}kept`, `${prefix}left`, Buffer.from('v')];
    const sleeper = await open();
    await store.showPresence(kept, value);
    const before = await read(store, kept);
    await sleeper.showPresence(left, value);
    await until(async () => {
      await store.showPresence(kept, value);
      return (await read(store, left)) === undefined;
    });
    expect(await read(store, kept)).toEqual(before);
    await sleeper.showPresence(left, value);
    expect(await read(store, left)).toMatchObject({ version: 1 });
  });

  holdsOn('etcd')('a full quota rejects puts and serves reads, until the alarm is cleared', async (given) => {
    const { store, prefix, freeSpace } = given;
    const [key, large] = [`${prefix}a`, { put: `${prefix}large`, value: new Uint8Array(2 ** 19) }];
    const { revision } = await store.transact([], [put(key, 'kept')]);
    const full = { code: 'ERR_DISK_FULL', details: { endpoint: store.endpoint } };
    const fill = async (): Promise<void> => {
      for (let written = 0; written < 1_000; written++) await store.transact([], [large]);
    };
    await expect(fill()).rejects.toMatchObject(full);
    await expect(store.transact([{ key, revision: 0 }], [put(key)])).rejects.toMatchObject(full);
    for (const guarded of [revision, 0]) {
      const { succeeded, found } = await store.transact(
        [{ key, revision: guarded }],
        [{ get: key }, { get: prefix }],
      );
      expect([succeeded, ...[...found.values()].map(shown)]).toEqual([
        guarded > 0,
        [key, 'kept', revision, 1],
      ]);
    }
    expect(await scanned(store, prefix, { pageKeys: 9, keysOnly: true })).toHaveLength(2);
    await freeSpace?.();
    expect(await store.transact([{ key, revision }], [put(key)])).toMatchObject({ succeeded: true });
  });

  holds(
    'without the server a request fails with the endpoint, and the store recovers by itself',
    async (given) => {
      const { store, prefix, until, whileDown } = given;
      const key = `${prefix}a`;
      const { revision } = await store.transact([], [put(key)]);
      const watch = watched(store, prefix, revision);
      await until(() => watch.puts.length > 0);
      await whileDown(async () => {
        const { endpoint } = store;
        await expect(read(store, key)).rejects.toMatchObject({
          code: 'ERR_NO_QUORUM',
          message: expect.stringContaining(endpoint),
          details: { endpoint },
        });
        await until(() => watch.ends.length > 0);
      });
      await until(async () => (await read(store, key).catch(() => undefined))?.revision === revision);
    },
  );
}
