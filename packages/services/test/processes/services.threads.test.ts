// @module-tag slow
/** Every service from a guest of a process that has never imported the services, and across takeovers. */
import { execFile } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { finished } from 'node:stream/promises';
import { promisify } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { AvailableKv, Files, Jobs, Kv, Locks, Names } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';
import { type Child, Children, patient } from './child.ts';

const task = new URL('../compute/task.mjs', import.meta.url);
const bareScript = join(import.meta.dirname, 'bare-script.mjs');
const lasting = { ...patient, ttlMs: 600_000 };
const polling = { timeout: patient.timeoutMs };
const content = randomBytes(4 * 2 ** 20);

async function startBare(children: Children<string>, directory: string): Promise<Child<string>> {
  const child = children.start('bare-owner.mjs', directory);
  await children.until('it has started', () => child.messages.length > 0);
  return child;
}

async function openServices(cluster: Cluster) {
  const [kv, locks, defaultLocks, names, files, jobs, available] = await Promise.all([
    Kv.open(cluster, { ...patient, shards: 2, replicas: 3 }),
    Locks.open(cluster, lasting),
    Locks.open(cluster, patient),
    Names.open(cluster, lasting),
    Files.open(cluster, patient),
    Jobs.open(cluster, { ...patient, concurrency: 1, ttlMs: 2_000 }),
    AvailableKv.open(cluster, patient),
  ]);
  return { cluster, kv, locks, defaultLocks, names, files, jobs, available };
}

type Services = Awaited<ReturnType<typeof openServices>>;

/** Begins something with each service, ends the owner, and checks that all of it continues. */
async function useAcrossTakeover(services: Services, round: string, endOwner: () => Promise<unknown>) {
  const { cluster, kv, locks, defaultLocks, names, files, jobs, available } = services;
  const lease = await kv.lease(lasting);
  await kv.put(`leased/${round}`, 1, { ...patient, lease });
  const lock = await locks.acquire(`{${round}}`, patient);
  const queued = locks.acquire(`{${round}}`, patient);
  await names.write(`/${round}`, 'before', patient);
  await using nameEvents = names.watch(`/${round}`);
  await available.put(round, 'before', patient);
  const upload = files.createWriteStream(`/${round}`, patient);
  await new Promise((resolve) => upload.write(content.subarray(0, content.length / 2), resolve));

  // Each transaction writes to both shards.
  const keys = Array.from({ length: 32 }, (_, index) => `${round}/${index}`);
  const pair = [0, 1].map((shard) => keys.find((key) => kv.shardOf(key) === shard) as string);
  const increment = () =>
    kv.transact(async (t) => {
      for (const key of pair) t.put(key, ((await t.get<number>(key))?.value ?? 0) + 1);
    }, patient);
  await increment();
  const changes = kv.watch<number>(`${round}/`, { initial: true });
  const seen = [(await changes.next()).value, (await changes.next()).value];

  let job: Promise<unknown> = Promise.resolve();
  await new Promise((onProgress, reject) => {
    job = jobs.run(task, ['linger', 1_000], { ...patient, onProgress });
    job.catch(reject);
  });
  const beganMs = performance.now();
  const defaultLock = await defaultLocks.acquire(`default {${round}}`, patient);
  const increments = (async () => {
    for (let count = 2; count <= 10; count++) await increment();
  })();
  upload.end(content.subarray(content.length / 2));
  await Promise.all([
    increments,
    finished(upload),
    endOwner().then(async () => {
      await kv.put(`fenced {${round}}`, 1, { ...patient, lock });
      // A lock outlasts 0.4 of its TTL without a leader. On an overloaded machine a takeover can take longer.
      if (performance.now() - beganMs > 4_000) return;
      await kv.put(`fenced {${round}}`, 2, { ...patient, lock: defaultLock });
      expect(defaultLock.signal.aborted).toBe(false);
    }),
  ]);

  while (seen.length < 20) seen.push((await changes.next()).value);
  changes.close();
  const counts = Array.from({ length: 10 }, (_, index) => index + 1);
  for (const key of pair) {
    expect(seen.filter((change) => change.key === key).map(({ value }) => value)).toEqual(counts);
    expect((await kv.get(key, patient))?.value).toBe(10);
  }
  expect(lock.signal.aborted).toBe(false);
  await lock.release(patient);
  expect((await queued).token).toBeGreaterThan(lock.token);
  expect(await kv.get(`leased/${round}`, patient)).toBeDefined();
  await lease.revoke(patient);
  expect(await kv.get(`leased/${round}`, patient)).toBeUndefined();
  await names.write(`/${round}`, 'after', patient);
  expect((await nameEvents.next()).value).toMatchObject({ type: 'contents-changed' });
  expect((await files.readFile(`/${round}`, patient)).equals(content)).toBe(true);
  expect(await job).toBe('done');
  expect((await available.get(round, patient)).values).toEqual([]);
  await available.put(round, 'after', patient);
  await available.sync(patient);
  expect((await available.get(round, { ...patient, node: 'b' })).values).toEqual(['after']);
  await expect.poll(() => cluster.health(), polling).toMatchObject({ status: 'ok', problems: [] });
  expect(Object.values((await cluster.metrics(patient)).up)).toEqual([1, 1, 1]);
}

test('the services work from a guest, across takeovers, a change of members and a backup', async () => {
  const children = new Children<string>(onTestFinished);
  const [directory, backup, restored] = ['data', 'backup', 'restored'].map((name) =>
    join(children.folder, name),
  ) as [string, string, string];
  const first = await startBare(children, directory);
  const second = await startBare(children, directory);
  await using script = await Cluster.connect({ directory, ...patient });
  const ofScript = await openServices(script);
  await useAcrossTakeover(ofScript, 'stopped', () => first.end('SIGTERM'));

  // The owner has to borrow the code of the services for these.
  const runBare = (...args: string[]) =>
    promisify(execFile)(process.execPath, [bareScript, directory, ...args], { timeout: patient.timeoutMs });
  await runBare('reconfigure', 'a', 'b', 'd');
  expect((await ofScript.available.get('stopped', { ...patient, node: 'd' })).values).toEqual(['after']);
  await runBare('backup', backup);

  // The script keeps its services, while the guest that takes over has its own.
  const options = { nodes: ['a', 'b', 'd'], startTimeoutMs: patient.timeoutMs };
  await using guest = await Cluster.start({ ...options, storage: { directory, shared: true } });
  await useAcrossTakeover(await openServices(guest), 'killed', () => second.end('SIGKILL'));
  expect(guest.here).toEqual(['a', 'b', 'd']);
  const read = ['read', { path: '/stopped', start: 0, end: 0 }];
  expect(await ofScript.jobs.run(task, read, patient)).toEqual([content.length, expect.any(String)]);
  expect((await ofScript.available.get('killed', patient)).values).toEqual(['after']);

  // A script without the services still notices that a backup would lack the blocks of a file.
  const lost = 'too long for a small file'.repeat(200);
  await ofScript.files.writeFile('/lost', lost, patient);
  const block = createHash('sha256').update(lost).digest('hex');
  const copies = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((path) =>
    path.endsWith(block),
  );
  for (const path of copies) rmSync(join(directory, path));
  await expect(runBare('backup', join(children.folder, 'incomplete'))).rejects.toThrow(/ERR_DATA_LOST/);
  await Promise.all([script.stop(), guest.stop()]);

  await Cluster.restore(backup, { directory: restored });
  await using copy = await Cluster.start({ ...options, storage: { directory: restored } });
  const [files, available] = [await Files.open(copy, patient), await AvailableKv.open(copy, patient)];
  expect((await files.readFile('/stopped', patient)).equals(content)).toBe(true);
  expect((await available.get('stopped', patient)).values).toEqual(['after']);
}, 600_000);
