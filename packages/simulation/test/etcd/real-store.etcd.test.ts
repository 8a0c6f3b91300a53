/** The real client keeps the promises of `Store` on a real etcd. `npm run test:etcd` runs it. */
import { setTimeout } from 'node:timers/promises';
import { openEtcdStore, type Store } from '@quorate/consensus/internal';
import { afterAll, beforeAll } from 'vitest';
import { RealEtcd } from '../../../consensus/test/etcd/real-etcd.ts';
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
