/** An etcd that is down, full, or restored from its own backup: what calls report, and what is kept. */
import { join } from 'node:path';
import { Cluster, type EtcdOptions } from '@quorate/cluster';
import type { CodedError } from '@quorate/core';
import { Locks } from '@quorate/services';
import { openEtcdStore } from '@quorate/storage/stores/etcd/etcd-store';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../core/test/eventually.ts';
import { patient, RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { machine, startInstance, Writers } from './instances.ts';

const quotaBytes = 8 * 2 ** 20;

let etcd: RealEtcd;
beforeAll(async () => {
  etcd = await RealEtcd.start(`--quota-backend-bytes=${quotaBytes}`, '--bcrypt-cost=4');
});
afterAll(() => etcd?.stop());

const brief = { timeoutMs: 1_000 };
const namingEtcd = (code: string, reason = '') => ({
  code,
  message: expect.stringMatching(new RegExp(`http://127\\.0\\.0\\.1:\\d+.*${reason}`)),
});

/** The error of a call with the deadline `brief`. The bound leaves a slow machine room, but is below the default deadline. */
async function failureOf(call: Promise<unknown>): Promise<CodedError> {
  const startMs = performance.now();
  const error = await call.then(
    () => expect.unreachable('the call succeeded'),
    (reason: CodedError) => reason,
  );
  expect(performance.now() - startMs).toBeLessThan(4_500);
  return error;
}

/** Overwrites one key until etcd is full, so that a compaction frees the space however far the log was trimmed. */
async function fill(options: EtcdOptions): Promise<void> {
  const store = await openEtcdStore(options);
  onTestFinished(() => store.close());
  for (;;) await store.transact([], [{ put: options.prefix, value: new Uint8Array(2 ** 19) }]);
}

test('without etcd, calls fail in time and name it, local reads work, and the instance resumes', async () => {
  const storage = etcd.newPrefix();
  const cluster = await startInstance(storage);
  await cluster.propose('before', patient);
  const writers = new Writers([cluster], brief);
  await writers.progress();
  await etcd.kill();
  try {
    await eventually(async () =>
      expect(await failureOf(cluster.propose('during', brief))).toMatchObject(namingEtcd('ERR_NO_QUORUM')),
    );
    expect(await failureOf(cluster.query('size', brief))).toMatchObject(namingEtcd('ERR_NO_QUORUM'));
    expect(await cluster.query({ id: 'before' }, { consistency: 'session', ...patient })).toBe(1);
    expect(await cluster.health()).not.toMatchObject({ status: 'ok' });
    await expect(Cluster.start({ storage: { etcd: storage }, startTimeoutMs: 3_000 })).rejects.toMatchObject(
      namingEtcd('ERR_NO_QUORUM'),
    );
  } finally {
    await etcd.restart();
  }
  await writers.progress();
  await writers.expectKeptIn(cluster);
});

test('with a full quota, commands fail with ERR_DISK_FULL, reads work, and the instance resumes', async () => {
  const storage = etcd.newPrefix();
  const cluster = await startInstance(storage);
  const writers = new Writers([cluster], brief);
  await writers.progress();
  await expect(fill(etcd.newPrefix())).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
  await eventually(() =>
    expect(writers.errors).toContainEqual(expect.objectContaining({ code: 'ERR_DISK_FULL' })),
  );
  await writers.stop();
  expect(await failureOf(cluster.propose('rejected', brief))).toMatchObject(namingEtcd('ERR_DISK_FULL'));
  await writers.expectKeptIn(cluster);
  await writers.expectKeptIn(await startInstance(storage));
  await cluster.backup(join(etcd.folder, 'while-full'), patient);
  await etcd.freeSpace(0.75 * quotaBytes);
  await eventually(() => cluster.propose('after', patient));
  expect(await cluster.query({ id: 'rejected' }, patient)).toBe(0);
  await writers.expectKeptIn(cluster);
});

test('after a restore of etcd with the same cluster id, a running instance stops serving', async () => {
  const cluster = await startInstance(etcd.newPrefix());
  await cluster.propose('saved', patient);
  const saved = await etcd.save();
  await cluster.propose('forgotten', patient);
  await etcd.restore(saved);
  await eventually(() =>
    expect(cluster.query('size', brief)).rejects.toMatchObject({
      message: expect.stringContaining('restored'),
    }),
  );
  await expect(cluster.propose('later', brief)).rejects.toThrow();
});

test('after a restore of etcd with a new cluster id, the data has to move, and tokens keep increasing', async () => {
  const storage = etcd.newPrefix();
  const cluster = await startInstance(storage);
  await cluster.propose('saved', patient);
  const locks = await Locks.open(cluster, patient);
  const saved = await etcd.save();
  const { token } = await locks.acquire('invoices', patient);
  await cluster.stop();
  await etcd.restore(saved, 'second');
  await expect(startInstance(storage)).rejects.toMatchObject({ code: 'ERR_FOREIGN_DATA' });

  const [folder, next] = [join(etcd.folder, 'moved'), etcd.newPrefix()];
  await Cluster.backup(folder, { etcd: storage, stateMachine: machine('ledger') });
  await Cluster.restore(folder, { etcd: next });
  const moved = await startInstance(next);
  expect(await moved.query('all', patient)).toEqual([['saved', 1]]);
  expect((await (await Locks.open(moved, patient)).acquire('invoices', patient)).token).toBeGreaterThan(
    token,
  );
});

// It is the last test, because it leaves authentication on.
test('a wrong password or a missing permission fails a start at once, and a running instance resumes', async () => {
  const storage = { ...etcd.newPrefix(), user: 'shop', password: 'right' };
  const permit = ['role', 'grant-permission', 'shop', '--prefix', 'readwrite', `${storage.prefix}/@/`];
  for (const line of [
    'user add root:root',
    'user grant-role root root',
    'role add shop',
    'user add shop:right',
  ])
    await etcd.ctl(...line.split(' '));
  await etcd.ctl(...permit);
  await etcd.ctl('user', 'grant-role', 'shop', 'shop');
  await etcd.ctl('auth', 'enable');
  etcd.operatorFlags = ['--user=root:root'];

  // A start that waited for its deadline would exceed that of the test.
  const waiting = { startTimeoutMs: 600_000 };
  const wrongPassword = namingEtcd('ERR_NOT_ALLOWED', 'password');
  await expect(startInstance({ ...storage, password: 'wrong' }, waiting)).rejects.toMatchObject(
    wrongPassword,
  );
  await expect(startInstance({ ...storage, prefix: '/other' }, waiting)).rejects.toMatchObject(
    namingEtcd('ERR_NOT_ALLOWED', 'permission denied'),
  );

  const cluster = await startInstance(storage);
  const writers = new Writers([cluster], brief);
  await writers.progress();
  const setPassword = async (password: string): Promise<void> => {
    await etcd.ctl('user', 'delete', 'shop');
    await etcd.ctl('user', 'add', `shop:${password}`);
    await etcd.ctl('user', 'grant-role', 'shop', 'shop');
  };
  await setPassword('changed');
  await eventually(async () =>
    expect(await failureOf(cluster.propose('during', brief))).toMatchObject({
      message: wrongPassword.message,
    }),
  );
  await setPassword('right');
  await writers.progress();
  await writers.expectKeptIn(cluster);
});
