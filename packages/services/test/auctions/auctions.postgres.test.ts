/** Auctions close through a kill, an upgrade and a restore, with two instances on a real PostgreSQL. */
import { Cluster } from '@quorate/cluster';
import { test } from 'vitest';
import { RealPostgres } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { closeAuctions, type Deploy } from './closing-auctions.ts';

test('on PostgreSQL, no accepted bid is lost, no late bid wins, and each auction creates one job', async () => {
  await using server = await RealPostgres.start();
  const deploy: Deploy = async (_, backup) => {
    const storage = { postgres: server.newPrefix() };
    if (backup !== undefined) await Cluster.restore(backup, storage);
    return [{ storage }, { storage }];
  };
  await closeAuctions(deploy, { isOnStore: true });
}, 300_000);
