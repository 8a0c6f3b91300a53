/** The warnings and rejections that come before etcd's quota is exceeded. */
import { openEtcdStore } from '@quorate/storage/stores/etcd/etcd-store';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../core/test/eventually.ts';
import { patient, RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { startInstance } from './instances.ts';

test('health warns of a nearly full quota, and of an etcd that was never compacted', async () => {
  const etcd = await RealEtcd.start();
  onTestFinished(() => etcd.stop());
  const storage = { ...etcd.newPrefix(), quotaBytes: 16 * 2 ** 20 };
  const store = await openEtcdStore(storage);
  onTestFinished(() => store.close());
  for (let at = 0; at < 14; at++)
    await store.transact([], [{ put: `ballast/${at}`, value: new Uint8Array(2 ** 20) }]);
  const cluster = await startInstance(storage);
  const warnings = async () => String((await cluster.health(patient)).warnings);
  await eventually(async () =>
    expect(await warnings()).toMatch(/80 % of its quota of 16 MiB.*never been compacted/),
  );
  await etcd.compact();
  expect(await store.space?.('ballast', 1)).toMatchObject({ wasCompacted: true });
});

const stateMachine = new URL('./backlog.mjs', import.meta.url);
const quotaBytes = 32 * 2 ** 20;

test.each([
  ['a snapshot is due that does not fit', 18, 2 ** 20],
  ['the log alone nearly fills the quota', 27.5, 2 ** 30],
])(
  'if %s, a new instance raises no alarm, and rejects new data until some is deleted',
  async (_, size, snapshotEveryBytes) => {
    const etcd = await RealEtcd.start(`--quota-backend-bytes=${quotaBytes}`);
    onTestFinished(() => etcd.stop());
    const storage = etcd.newPrefix();
    const earlier = await startInstance(
      { ...storage, quotaBytes: 2 ** 31 },
      { stateMachine, snapshotEveryBytes: 2 ** 30 },
    );
    for (let at = 0; at < size; at += 0.125) {
      // This instance assumes a larger quota, and the file of a busy etcd grows by more than its data.
      await eventually(() =>
        earlier.propose(new Uint8Array(2 ** 17), patient).catch(async (error: unknown) => {
          await etcd.freeSpace(quotaBytes);
          throw error;
        }),
      );
    }
    await earlier.stop();
    // A compaction copies the pages that it changes, so a late one would itself exceed this small quota.
    await etcd.freeSpace(quotaBytes);
    const cluster = await startInstance(storage, { stateMachine, snapshotEveryBytes });
    await eventually(() =>
      expect(cluster.propose('small', patient)).rejects.toMatchObject({
        code: 'ERR_OVERLOADED',
        details: { resource: 'quota' },
      }),
    );
    expect(String((await cluster.health(patient)).warnings)).toContain('quota of 32 MiB');
    await eventually(async () => {
      await cluster.propose('clear', patient);
      await etcd.compact();
      await cluster.propose('small', patient);
    });
    expect(await etcd.ctl('alarm', 'list')).toBe('');
  },
);

test('while snapshots pause after an alarm, the log does not take the space that was freed', async () => {
  const etcd = await RealEtcd.start(`--quota-backend-bytes=${quotaBytes}`);
  onTestFinished(() => etcd.stop());
  const storage = etcd.newPrefix();
  const withoutAddsData = new URL('./weighed.mjs', import.meta.url);
  const cluster = await startInstance(
    { ...storage, quotaBytes: 2 ** 31 },
    {
      stateMachine: withoutAddsData,
      snapshotEveryBytes: 2 ** 16,
    },
  );
  await cluster.propose('first', patient);
  const store = await openEtcdStore(storage);
  onTestFinished(() => store.close());
  const fill = async (): Promise<never> => {
    for (let at = 0; ; at++)
      await store.transact(
        [],
        [{ put: `${at < 160 ? 'kept' : 'freed'}/${at}`, value: new Uint8Array(2 ** 17) }],
      );
  };
  await expect(fill()).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
  await eventually(() =>
    expect(cluster.propose('small', { timeoutMs: 2_000 })).rejects.toMatchObject({ code: 'ERR_DISK_FULL' }),
  );
  await store.transact([], [{ remove: 'freed/', until: 'freed0' }]);
  await etcd.freeSpace(0.75 * quotaBytes);

  await eventually(() =>
    expect(cluster.propose(new Uint8Array(2 ** 15), patient)).rejects.toMatchObject({
      code: 'ERR_OVERLOADED',
      details: { resource: 'quota' },
    }),
  );
  await cluster.propose('small', patient);
  expect(await etcd.ctl('alarm', 'list')).toBe('');
});

test('one compaction ends the rejections, although nothing else writes to etcd', async () => {
  const etcd = await RealEtcd.start();
  onTestFinished(() => etcd.stop());
  const storage = { ...etcd.newPrefix(), quotaBytes: 4 * 2 ** 20 };
  const store = await openEtcdStore(storage);
  onTestFinished(() => store.close());
  for (let at = 0; at < 64; at++)
    await store.transact([], [{ put: 'ballast', value: new Uint8Array(2 ** 16) }]);
  const cluster = await startInstance(storage, { stateMachine });
  await eventually(() =>
    expect(cluster.propose('small', patient)).rejects.toMatchObject({ details: { resource: 'quota' } }),
  );
  await etcd.marked(storage);
  await etcd.compact();
  await eventually(() => cluster.propose('small', patient));
});
