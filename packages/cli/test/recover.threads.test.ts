// @module-tag slow
/** The way back for shards that have lost their majority while the cluster keeps its own, and the guard of `recover`. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import type { CodedError } from '@quorate/consensus';
import { newSecret } from '@quorate/core/internal';
import { Files, Kv, Locks } from '@quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Folder, freeAddresses, patient } from './command.ts';

const slowly = { timeoutMs: 90_000 };
const briefly = { timeoutMs: 1_000 };
const long = { timeout: 400_000 };
const keys = Array.from({ length: 24 }, (_, at) => `key-${at}`);
const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ');

async function start(options: Parameters<typeof Cluster.start>[0]): Promise<Cluster> {
  const cluster = await Cluster.start({ ...options, startTimeoutMs: slowly.timeoutMs });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** With two copies of everything on three members, the loss of c strands some shards, and no survivor has all data. */
async function fill(cluster: Cluster) {
  const kv = await Kv.open(cluster, { shards: 3, replicas: 2, ...slowly });
  const files = await Files.open(cluster, { replicas: 2, ...slowly });
  await kv.rebalance(slowly);
  await Promise.all(
    keys.flatMap((key) => [kv.put(key, key, slowly), files.writeFile(`/${key}`, key, slowly)]),
  );
  const shards = await kv.shards(slowly);
  const stranded = shards.filter(({ members }) => members.includes('c')).map(({ group }) => group);
  const key = keys.find((one) => shards[kv.shardOf(one)]?.group === stranded[0]) ?? '';
  return { kv, stranded, key, token: await tokenOf(cluster, key) };
}

async function tokenOf(cluster: Cluster, name: string): Promise<number> {
  const lock = await (await Locks.open(cluster, slowly)).acquire(name, slowly);
  await lock.release(slowly);
  return lock.token;
}

function expectWayBack(stranded: readonly string[], call: () => Promise<unknown>): Promise<void> {
  return vi.waitFor(async () => {
    const { message, details } = (await call().catch((error: unknown) => error)) as CodedError;
    expect(message).toMatch(/have no majority: quorate-services-.*Start c .*`quorate recover`/);
    expect(new Set(details['strandedGroups'] as string[])).toEqual(new Set(stranded));
  }, patient);
}

async function expectAllData(cluster: Cluster): Promise<void> {
  const [kv, files] = [await Kv.open(cluster, slowly), await Files.open(cluster, slowly)];
  for (const key of keys) {
    expect((await kv.get(key, slowly))?.value).toBe(key);
    expect(String(await files.readFile(`/${key}`, slowly))).toBe(key);
  }
}

test(
  'on machines, errors name the shards and the command, which waits for all to stop and keeps all data',
  long,
  async () => {
    const folder = new Folder();
    const [a = '', b = '', c = ''] = await freeAddresses(3);
    const config = { nodes: { a, b, c }, secret: newSecret() };
    folder.write('config.json', config);
    const member = (here: string, name = here) =>
      start({ ...config, here, storage: { directory: join(folder.path, name) } });
    const [first, second, third] = await Promise.all([member('a'), member('b'), member('c')]);
    await Promise.all([first, second, third].map((one) => one.ready(slowly)));
    const { kv, stranded, key, token } = await fill(first);
    await third.stop();

    const refused = await folder.call('recover c out --yes --assume-stopped --config config.json');
    expect(unwrapped(refused.stderr)).toContain(`a is running at ${a}`);
    // Without the file, the addresses come from the directory.
    expect(unwrapped((await folder.call('recover c out --yes')).stderr)).toContain(
      `something listens at ${b}`,
    );
    expect(existsSync(join(folder.path, 'out/cluster.json'))).toBe(false);

    await expect(kv.get(key, briefly)).rejects.toThrow(new RegExp(`${stranded[0]} .*quorate recover`));
    await expectWayBack(stranded, () =>
      first.reconfigure({ members: ['a', 'b'] }, { force: true, ...briefly }),
    );
    await expectWayBack(stranded, () => first.backup(join(folder.path, 'backup'), briefly));
    const blank = await member('c', 'blank');
    await expectWayBack(stranded, () => first.replace('c', briefly));
    await vi.waitFor(async () => {
      await first.replace('c', briefly).catch(() => undefined);
      expect(first.status().nodes['c']?.role).toMatch(/follower|leader/);
      expect((await first.health(briefly)).problems.join()).toContain('quorate recover');
    }, patient);
    await Promise.all([first, second, blank].map((one) => one.stop()));

    // A process that waits on an empty directory does not prevent a recovery.
    folder.write('empty.json', { ...config, here: 'c', storage: { directory: './empty' } });
    const waiting = folder.start('serve empty.json');
    await waiting.logged(/waiting to found or join/);
    expect(unwrapped((await folder.call('recover a out --config config.json')).stdout)).toMatch(
      /no copy was found of 1 group.*Not read b, c.*--with/,
    );
    await waiting.end('SIGKILL');
    const { stdout } = await folder.run(
      'recover a out --with blank --with b --yes --json --config config.json',
    );
    expect(JSON.parse(stdout)).toMatchObject({ member: 'a', lostGroups: [], lostFiles: [] });
    await expect(member('b')).rejects.toThrow(/was recovered into/);
    const recovered = await member('a', 'out');
    await expectAllData(recovered);
    expect(await tokenOf(recovered, key)).toBeGreaterThan(token);
  },
);

test('in one directory, recover reads every folder, and replaces damaged blocks', long, async () => {
  const folder = new Folder();
  const directory = join(folder.path, 'data');
  const options = { nodes: 3, algorithm: 'multi-paxos', storage: { directory, shared: true } } as const;
  const before = await start(options);
  const { stranded, key, token } = await fill(before);
  await before.stop();
  rmSync(join(directory, 'c'), { recursive: true });

  const owner = await start(options);
  await expectWayBack(stranded, () => owner.replace('c', briefly));
  await using guest = await Cluster.connect({ directory, ...slowly });
  await expectWayBack(stranded, () => guest.reconfigure({ members: ['a', 'b'] }, briefly));
  expect((await folder.call('recover data out --yes')).stderr).toContain('ERR_DIRECTORY_IN_USE');
  await guest.stop();
  await owner.stop();

  const blocks = keys.map((one) => createHash('sha256').update(one).digest('hex'));
  const onBoth = readdirSync(join(directory, 'a'), { recursive: true, encoding: 'utf8' }).filter(
    (path) => blocks.some((block) => path.endsWith(block)) && existsSync(join(directory, 'b', path)),
  );
  expect(onBoth).not.toEqual([]);
  for (const path of onBoth) writeFileSync(join(directory, 'a', path), 'damaged');
  expect(unwrapped((await folder.call('recover data out --from a')).stdout)).toMatch(
    /quorate-files \d+ \S+ unknown/,
  );
  const { stdout } = await folder.run('recover data out --yes');
  expect(unwrapped(stdout)).toMatch(/Survivors a, b .* Shards none is missing Files none is missing/);
  expect(stdout).not.toContain('unknown');
  const recovered = await start({ ...options, storage: { directory: join(folder.path, 'out') } });
  await expectAllData(recovered);
  expect(await tokenOf(recovered, key)).toBeGreaterThan(token);
});
