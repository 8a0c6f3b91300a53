/** The real client keeps the promises of `Store` on a real etcd. `npm run test:etcd` runs it. */
import { setTimeout } from 'node:timers/promises';
import { openEtcdStore } from '@quorate/storage/stores/etcd/etcd-store';
import type { Store } from '@quorate/storage/stores/store';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../core/test/eventually.ts';
import { RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { quotaBytes, testStore } from './store-behaviour.ts';

let etcd: RealEtcd;
beforeAll(async () => {
  etcd = await RealEtcd.start(`--quota-backend-bytes=${quotaBytes}`);
});
afterAll(() => etcd?.stop());

testStore(async (work) => {
  const options = etcd.newPrefix();
  const stores: Store[] = [];
  try {
    await work({
      prefix: `${options.prefix}/`,
      async open() {
        const store = await openEtcdStore(options);
        stores.push(store);
        return store;
      },
      pause: (ms) => setTimeout(ms),
      compact: () => etcd.compact(),
      freeSpace: () => etcd.freeSpace(quotaBytes / 2),
      async whileDown(during) {
        await etcd.kill();
        await during().finally(() => etcd.restart());
      },
    });
  } finally {
    await Promise.all(stores.map((store) => store.close()));
  }
});

// It is the last test, because it leaves etcd full. In this state etcd 3.4.16 rejects every transaction; 3.4.23 does not.
test('reads work even if the database is larger than the quota', async () => {
  const options = etcd.newPrefix();
  const store = await openEtcdStore(options);
  onTestFinished(() => store.close());
  const write = (key: string) =>
    eventually(() => store.transact([], [{ put: key, value: new Uint8Array(1) }]));
  const [a, b] = [`${options.prefix}/a`, `${options.prefix}/b`];
  const { revision: past } = await write(a);
  const { revision, clusterId } = await write(b);
  await etcd.kill();
  await etcd.restart('--quota-backend-bytes=1');
  const read = async (guarded: number, atRevision?: number) => {
    const gets = [a, b].map((get) => ({ get, ...(atRevision && { atRevision }) }));
    const outcome = await eventually(() => store.transact([{ key: b, revision: guarded }], gets));
    return { ...outcome, found: [...outcome.found.keys()] };
  };
  expect(await read(revision)).toEqual({ succeeded: true, revision, clusterId, found: [a, b] });
  expect(await read(0, past)).toEqual({ succeeded: false, revision, clusterId, found: [a] });
});
