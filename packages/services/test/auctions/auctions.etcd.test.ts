/** Auctions close through a kill, an upgrade and a restore, with two instances on a real etcd. */
import { Cluster } from '@quorate/cluster';
import { test } from 'vitest';
import { RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { closeAuctions, type Deploy } from './closing-auctions.ts';

test('on etcd, no accepted bid is lost, no late bid wins, and each auction creates one job', async () => {
  await using server = await RealEtcd.start();
  const deploy: Deploy = async (_, backup) => {
    const storage = { etcd: server.newPrefix() };
    if (backup !== undefined) await Cluster.restore(backup, storage);
    return [{ storage }, { storage }];
  };
  await closeAuctions(deploy, { isOnStore: true });
}, 300_000);
