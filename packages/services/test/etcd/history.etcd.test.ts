// @module-tag rotating
/** What Quorate keeps by itself must not fill the quota: the watch history, the logs and the results of jobs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../core/test/eventually.ts';
import { patient, RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { Jobs, Kv } from '../../src/index.ts';
import { startInstance } from './instances.ts';

const quotaBytes = 8 * 2 ** 20;
const valueBytes = quotaBytes / 128;
const echo = new URL('../auctions/mail.mjs', import.meta.url);

async function startEtcd() {
  const etcd = await RealEtcd.start();
  onTestFinished(() => etcd.stop());
  /** Compacts etcd after each rejection, and retries. */
  const compacting = <T>(write: () => Promise<T>): Promise<T> =>
    eventually(() =>
      write().catch(async (error: unknown) => {
        await etcd.compact();
        // An instance needs a moment to notice, and each compaction starts two processes.
        await sleep(400);
        throw error;
      }),
    );
  return { storage: etcd.newPrefix(), compacting };
}

const overwrite = (kv: Kv, at: number) =>
  kv.put(`key-${at % 2}`, new Uint8Array(valueBytes).fill(at), patient);

test('overwritten keys do not block the quota, even if their history has already filled it', async () => {
  const { storage, compacting } = await startEtcd();
  const earlier = await startInstance(storage, { snapshotEveryBytes: 2 ** 30 });
  const filled = await Kv.open(earlier, patient);
  for (let at = 0; at < 96; at++) await overwrite(filled, at);
  await earlier.stop();
  const kv = await Kv.open(await startInstance({ ...storage, quotaBytes }), patient);
  for (let at = 0; at <= 128; at++) await compacting(() => overwrite(kv, at));
  const later = await Kv.open(await startInstance(storage), patient);
  expect(await later.get('key-0', patient)).toHaveProperty(['value', 0], 128);
});

test('the results of completed jobs do not block the quota, and a job with a chosen id stays', async () => {
  const { storage, compacting } = await startEtcd();
  const jobs = await Jobs.open(await startInstance({ ...storage, quotaBytes }), {
    concurrency: 1,
    ...patient,
  });
  await jobs.enqueue(echo, 'kept', { id: 'chosen', ...patient });
  for (let at = 0; at < 80; at++) {
    const id = await compacting(() => jobs.enqueue(echo, new Uint8Array(valueBytes), patient));
    expect(await jobs.wait(id, patient)).toHaveLength(valueBytes);
  }
  expect(await jobs.wait('chosen', patient)).toBe('kept');
});

test('instances leave etcd the space that it needs to compact, and continue afterwards', async () => {
  const etcd = await RealEtcd.start(`--quota-backend-bytes=${4 * quotaBytes}`);
  onTestFinished(() => etcd.stop());
  const open = async () => Kv.open(await startInstance(etcd.newPrefix()), patient);
  const stores = [await open(), await open()];
  const fill = async (kv: Kv): Promise<never> => {
    for (let at = 0; ; at++) await overwrite(kv, at);
  };
  for (let round = 0; round < 2; round++) {
    await Promise.all(stores.map((kv) => expect(fill(kv)).rejects.toMatchObject({ code: 'ERR_OVERLOADED' })));
    await etcd.compact();
    for (const kv of stores) await eventually(() => overwrite(kv, 0));
  }
  expect(await etcd.ctl('alarm', 'list')).toBe('');
});
