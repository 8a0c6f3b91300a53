/** A database on an etcd whose quota is nearly used. */
import { Database } from '@quorate/sql';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../core/test/eventually.ts';
import { patient, RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { startInstance } from './instances.ts';

test('SQL writes stop before the quota is exceeded, and resume after a compaction', async () => {
  const quotaBytes = 32 * 2 ** 20;
  const etcd = await RealEtcd.start(`--quota-backend-bytes=${quotaBytes}`);
  onTestFinished(() => etcd.stop());
  const cluster = await startInstance(
    { ...etcd.newPrefix(), quotaBytes: quotaBytes / 2 },
    { snapshotEveryBytes: 2 ** 20 },
  );
  const db = await Database.open(cluster, 'shop', patient);
  await db.run('create table t (id integer primary key, body)', [], patient);
  const write = () => db.run('replace into t values (1, ?)', [new Uint8Array(2 ** 17)], patient);
  const fill = async (): Promise<void> => {
    for (let count = 0; count < 300; count++) await write();
  };
  await expect(fill()).rejects.toMatchObject({ code: 'ERR_DISK_FULL', details: { resource: 'quota' } });
  expect(await db.query('select id from t', [], patient)).toEqual([{ id: 1 }]);
  const deletion = '/* all */ with ids as (select id from t) delete from t where id in ids';
  expect(await db.run(deletion, [], patient)).toMatchObject({ changes: 1 });
  // etcd rejects a second compaction at the same revision, which must not prevent the retry.
  await eventually(() => etcd.compact().then(write, write));
  expect(await etcd.ctl('alarm', 'list')).toBe('');
});
