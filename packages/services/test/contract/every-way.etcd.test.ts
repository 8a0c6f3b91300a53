/** The contract of the public API with two instances on a real etcd. */
import { afterAll, describe } from 'vitest';
import { RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { testContract } from './every-way.ts';

let server: RealEtcd | undefined;
afterAll(() => server?.stop());

describe('on etcd', { timeout: 180_000 }, () =>
  testContract(async () => {
    server = await RealEtcd.start();
    const storage = { etcd: server.newPrefix() };
    return [{ storage }, { storage }];
  }),
);
