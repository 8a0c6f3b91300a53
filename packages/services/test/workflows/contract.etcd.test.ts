import { afterAll, describe } from 'vitest';
import { RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { testWorkflows } from './on-clusters.ts';

const server = await RealEtcd.start();
afterAll(() => server.stop());

describe('two instances on etcd', () =>
  testWorkflows(async () => {
    const storage = { etcd: server.newPrefix() };
    return [{ storage }, { storage }];
  }));
