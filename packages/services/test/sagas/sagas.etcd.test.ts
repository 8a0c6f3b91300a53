/** The saga example with two instances on a real etcd. */
import { Cluster } from '@quorate/cluster';
import { test } from 'vitest';
import { RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { runSagas } from './run-sagas.ts';

test('on etcd, 60 sagas end correctly across kills and an edit, and so do those in a backup', async () => {
  await using server = await RealEtcd.start();
  await runSagas(async (_, backup) => {
    const storage = { etcd: server.newPrefix() };
    if (backup !== undefined) await Cluster.restore(backup, storage);
    return [{ storage }, { storage }];
  });
}, 300_000);
