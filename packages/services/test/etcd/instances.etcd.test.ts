/** Several instances on one real etcd: reads, snapshots, frozen processes, memory, and the loss of etcd's members. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kv, Locks } from '@quorate/services';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../core/test/eventually.ts';
import { patient, RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { forkInstance, machine, otherApp, startInstance, Writers } from './instances.ts';
import { usedBytes } from './weighed.mjs';

let etcd: RealEtcd;
beforeAll(async () => {
  etcd = await RealEtcd.start();
});
afterAll(() => etcd?.stop());

/** Two instances with one prefix. The first talks to etcd's leader, and the second to a follower. */
async function startPair(options = {}) {
  const storage = etcd.newPrefix(await etcd.leader());
  const reversed = { ...storage, endpoints: storage.endpoints.toReversed() };
  return Promise.all([startInstance(storage, options), startInstance(reversed, options)]);
}

test('a read on one instance sees what was just acknowledged on another', async () => {
  const [one, other] = await startPair();
  // Large commands keep the reader's watch behind.
  const load = new Writers([one], { fillBytes: 50_000 });
  for (let round = 0; round < 40; round++) {
    await one.propose(`probe ${round}`, patient);
    expect(await other.query({ id: `probe ${round}` }, patient)).toBe(1);
  }
  await load.expectKeptIn(other);
});

test('a snapshot larger than a request to etcd is saved, trims the log, and starts a new instance', async () => {
  const storage = etcd.newPrefix();
  const first = await startInstance(storage, { snapshotEveryBytes: 2 ** 20 });
  const ids = Array.from({ length: 8 }, (_, at) => `${at}`.repeat(300_000));
  for (const id of ids) await first.propose(id, patient);
  const early = await etcd.keysUnder(`${storage.prefix}/@/0/live/log/`);
  const load = new Writers([first], { fillBytes: 100_000 });
  await eventually(async () => {
    const keys = await etcd.keysUnder(`${storage.prefix}/@/0/`);
    expect(keys.filter((key) => early.includes(key))).toEqual([]);
  });
  await load.stop();
  await first.stop();
  const second = await startInstance(storage);
  for (const id of ids) expect(await second.query({ id }, patient)).toBe(1);
  await load.expectKeptIn(second);
});

test('an instance that sleeps through a trim and a compaction catches up', async () => {
  const storage = etcd.newPrefix();
  const [awake, sleeper] = await Promise.all([
    startInstance(storage, { snapshotEveryBytes: 2 ** 18 }),
    forkInstance(storage),
  ]);
  await sleeper.call('propose', 'before');
  sleeper.signal('SIGSTOP');
  const log = `${storage.prefix}/@/0/live/log/`;
  // Otherwise its watch would deliver everything from the buffers of the connection.
  await etcd.kill(0);
  const load = new Writers([awake], { fillBytes: 10_000 });
  await load.progress();
  await etcd.restart();
  const missed = await etcd.keysUnder(log);
  await eventually(async () =>
    expect((await etcd.keysUnder(log)).filter((key) => missed.includes(key))).toEqual([]),
  );
  await load.stop();
  await etcd.compact();
  sleeper.signal('SIGCONT');
  expect(await sleeper.call('propose', 'after')).toMatchObject({ id: 'after' });
  expect(await sleeper.call('query', 'all')).toEqual(await awake.query('all', patient));
  await load.expectKeptIn(awake);
});

test('a frozen holder loses its lock, knows so when it wakes, and is fenced', async () => {
  const storage = etcd.newPrefix();
  const [cluster, holder] = await Promise.all([startInstance(storage), forkInstance(storage)]);
  const [kv, locks] = await Promise.all([Kv.open(cluster, patient), Locks.open(cluster, patient)]);
  const token = (await holder.call('acquire', 'invoices', 3_000)) as number;
  holder.signal('SIGSTOP');
  const lock = await locks.acquire('invoices', patient);
  expect(lock.token).toBeGreaterThan(token);
  await kv.put('invoice', 'new', { lock, ...patient });
  const isHeld = holder.call('isHeld');
  holder.signal('SIGCONT');
  expect(await isHeld).toBe(false);
  expect(await holder.call('putUnderLock', 'invoice', 'old')).toMatchObject({ code: 'ERR_LEASE_EXPIRED' });
  expect(await kv.get('invoice', patient)).toMatchObject({ value: 'new' });
});

test('a thread that dies is restarted, and its calls, groups and actors continue', async () => {
  const cluster = await startInstance(etcd.newPrefix());
  const kv = await Kv.open(cluster, patient);
  await kv.put('before', 1, patient);
  const actors = await cluster.spawn('mortal', machine('mortal-actor'), patient);
  const writers = new Writers([cluster]);
  await writers.progress();
  let ends = 0;
  cluster.on('node-down', () => ends++);
  // The second death shows that the actor was started again.
  for (const count of [1, 2]) {
    await eventually(() => {
      if (ends < count) actors.at('local').tell(null);
      expect(ends).toBeGreaterThanOrEqual(count);
    });
    await writers.progress();
  }
  expect(await kv.get('before', patient)).toMatchObject({ value: 1 });
  await writers.expectKeptIn(cluster);
  expect(writers.errors).toEqual([]);
  expect((await cluster.instances(patient)).filter(({ isSelf }) => isSelf)).toHaveLength(1);
});

test('a restarted thread does not upgrade to files that no process was started with', async () => {
  const storage = etcd.newPrefix();
  const stateMachine = pathToFileURL(join(etcd.folder, 'deployed.mjs'));
  const deploy = (name: string): void =>
    writeFileSync(stateMachine, `export { default } from ${JSON.stringify(machine(name).href)};`);
  deploy('ledger');
  const cluster = await startInstance(storage, { stateMachine });
  await cluster.propose('before', patient);
  const actors = await cluster.spawn('mortal', machine('mortal-actor'), patient);
  deploy('ledger-upgraded');
  const restarted = new Promise((resolve) => cluster.on('node-up', resolve));
  actors.at('local').tell(null);
  await restarted;
  // Until its key has gone, the dead thread holds up an upgrade anyway.
  await eventually(async () => expect(await cluster.instances(patient)).toMatchObject([{ isSelf: true }]));
  await cluster.propose('after', patient);
  await etcd.marked(storage);
  await cluster.stop();
  expect(await (await startInstance(storage)).query('size', patient)).toBe(2);
});

test('another app on the same prefix fails to start, and the first goes on', async () => {
  const storage = etcd.newPrefix();
  const first = await startInstance(storage);
  await first.propose('one', patient);
  await etcd.marked(storage);
  await expect(startInstance(storage, { stateMachine: otherApp })).rejects.toMatchObject({
    code: 'ERR_STATE_DIVERGED',
  });
  await first.propose('two', patient);
  expect(await (await startInstance(storage)).query('size', patient)).toBe(2);
});

test('memory and the keys in etcd do not grow with the log', async () => {
  const storage = etcd.newPrefix();
  const options = { stateMachine: new URL('./weighed.mjs', import.meta.url), snapshotEveryBytes: 2 ** 19 };
  const [writer, reader] = await Promise.all([
    startInstance(storage, options),
    startInstance(storage, options),
  ]);
  const command = 'x'.repeat(400);
  const weighAfter = async (commands: number): Promise<number[]> => {
    for (let sent = 0; sent < commands; sent += 200)
      await Promise.all(Array.from({ length: 200 }, () => writer.propose(command, patient)));
    return [usedBytes(), await writer.query(null, patient), await reader.query(null, patient)] as number[];
  };
  const before = await weighAfter(10_000);
  // These are 16 MB of log.
  const after = await weighAfter(40_000);
  for (const [at, bytes] of after.entries()) expect(bytes - (before[at] ?? 0)).toBeLessThan(4 * 2 ** 20);
  await eventually(async () => {
    // The records since the previous snapshot are kept, and they are many if that snapshot was slow.
    await writer.propose('x'.repeat(2 ** 16), patient);
    expect((await etcd.keysUnder(`${storage.prefix}/`)).length).toBeLessThan(150);
  });
});

test("each command is applied once when etcd's leader is killed, and when it is frozen", async () => {
  const instances = await startPair();
  const writers = new Writers(instances);
  await writers.progress();
  await etcd.kill(await etcd.leader());
  await writers.progress();
  await etcd.restart();
  const frozen = await etcd.leader();
  etcd.signal(frozen, 'SIGSTOP');
  await writers.progress().finally(() => etcd.signal(frozen, 'SIGCONT'));
  await writers.progress();
  for (const cluster of instances) await writers.expectKeptIn(cluster);
  expect(writers.errors).toEqual([]);
});
