// @module-tag rotating
/** `quorate actors` on etcd, where the command runs a replica of its own. */
import { fileURLToPath } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { Folder } from '../command.ts';
import { expectRepairs } from './repairs.ts';
import { actorsCommand, expectAda, expectUnblocked, fillShop, shop } from './shop.ts';

test('only a definition with a version needs its module, and the command runs no handler', async () => {
  await using server = await RealEtcd.start();
  const storage = { etcd: server.newPrefix() };
  const folder = new Folder();
  folder.write('app.json', { storage });
  const run = actorsCommand(folder, '--config app.json');
  {
    await using cluster = await Cluster.start({ ...shop, storage });
    await fillShop(cluster);
    await expectAda(run);
  }
  expect(await run('till --drop 1')).toMatchObject({ code: 0 });
  expect((await run('till')).stdout).toContain('2, waiting');
  expect(await run('tally')).toMatchObject({ code: 1, stderr: expect.stringContaining('stateMachines') });
  folder.write('app.json', { storage, stateMachines: { tally: fileURLToPath(shop.stateMachines.tally) } });
  expect((await run('tally')).stdout).toContain('visits');
  await using cluster = await Cluster.start({ ...shop, storage });
  await expectUnblocked(await fillShop(cluster));
});

test('the command calls and repairs actors', async () => {
  await using server = await RealEtcd.start();
  const storage = { etcd: server.newPrefix() };
  await expectRepairs(new Folder(), { storage }, { storage });
});
