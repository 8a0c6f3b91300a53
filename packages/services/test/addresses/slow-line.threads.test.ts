// @module-tag slow
// @module-tag nightly
/** Bulk data over real sockets at 5 Mbit/s: it is sent once, and costs no lock and no election. */
import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { AvailableKv, blockActorName, Files, Kv, Locks } from '@quorate/services';
import { expect, test } from 'vitest';
import { patient, Site, spareAddress } from '../../../cluster/test/addresses/site.ts';
import { SlowLine } from './slow-line.ts';

const mib = 2 ** 20;
/** A busy machine causes no election with this, and it is still shorter than the time that the blocks take. */
const timing = { electionTimeoutMs: [2_000, 3_000] } as const;

test('a joining member, an upload, a download and a repair', { timeout: 300_000 }, async (context) => {
  const line = new SlowLine(5);
  context.onTestFinished(() => line.close());
  const site = await Site.of(['a', 'b'], context);
  const [a, b] = await Promise.all([site.start('a', timing), site.start('b', timing)]);
  const through: Record<string, string> = {};
  for (const [node, address] of Object.entries(site.nodes)) through[node] = await line.to(address);
  const listen = await spareAddress();
  const kv = await Kv.open(a, patient);
  for (let key = 0; key < 12; key++) await kv.put(`${key}`, randomBytes(mib / 4), patient);
  const client = await site.connect({ nodes: { ...through, c: await line.to(listen) }, secret: site.secret });
  const lock = await (await Locks.open(client, patient)).acquire('job', patient);

  // A change of members begins a new epoch, whose first term needs no election.
  const elections: unknown[] = [];
  a.on('leader', (event) => {
    if (event.term > 1) elections.push(event);
  });
  const measure = async (what: string, neededBytes: number, work: () => Promise<unknown>): Promise<void> => {
    const before = { bytes: line.bytes, atMs: performance.now() };
    await work();
    const ratio = (line.bytes - before.bytes) / neededBytes;
    await context.annotate(
      `${what}: ${ratio.toFixed(2)} times the bytes in ${Math.round(performance.now() - before.atMs)} ms`,
    );
    expect(ratio, what).toBeGreaterThan(0.9);
    expect(ratio, what).toBeLessThan(1.3);
    expect(lock.signal.aborted, what).toBe(false);
    expect(elections, what).toEqual([]);
  };

  await measure('joining', 3 * mib, async () => {
    await site.start('c', { ...timing, listen, nodes: { ...through, c: await line.to(listen, 'down') } });
    await client.reconfigure({ members: ['a', 'b', 'c'] }, patient);
  });
  const files = await Files.open(client, patient);
  const content = randomBytes(3 * mib);
  await measure('upload', 3 * content.length, () => files.writeFile('/file', content, patient));
  await measure('download', content.length, async () => {
    expect(content.equals(await files.readFile('/file', patient))).toBe(true);
  });
  await measure('repair', content.length, async () => {
    for (const path of readdirSync(join(site.folder, 'c'), { recursive: true, encoding: 'utf8' }))
      if (path.includes(blockActorName) && /[0-9a-f]{60}/.test(path)) rmSync(join(site.folder, 'c', path));
    expect(await (await Files.open(a, patient)).check(patient)).toMatchObject({
      lacking: [],
      unreachable: [],
    });
  });
  await measure('repair beside the rest of an upload', 8 * mib, async () => {
    const near = await Files.open(a, patient);
    const before = line.bytes;
    await near.writeFile('/second', randomBytes(8 * mib), patient);
    await expect.poll(() => line.bytes - before, { timeout: 60_000 }).toBeGreaterThan(1.5 * mib);
    expect(await (await Files.open(b, patient)).check(patient)).toMatchObject({ lacking: [] });
  });
});

test('AvailableKv fills a new member and spreads writes', { timeout: 300_000 }, async (context) => {
  const line = new SlowLine(5);
  context.onTestFinished(() => line.close());
  const site = await Site.of(['a', 'b'], context);
  const [a] = await Promise.all([site.start('a', timing), site.start('b', timing)]);
  const store = await AvailableKv.open(a, patient);
  const write = async (prefix: string): Promise<void> => {
    for (let key = 0; key < 24; key++) await store.put(`${prefix}${key}`, randomBytes(mib / 8), patient);
    await store.sync(patient);
  };
  await write('before');
  const listen = await spareAddress();
  const nodes: Record<string, string> = { c: await line.to(listen, 'down') };
  for (const [node, address] of Object.entries(site.nodes)) nodes[node] = await line.to(address);
  await site.start('c', { ...timing, listen, nodes });
  await a.reconfigure({ members: ['a', 'b', 'c'] }, patient);
  await store.sync(patient);
  const joinBytes = line.bytes;
  await write('after');
  for (const bytes of [joinBytes, line.bytes - joinBytes]) {
    expect(bytes / (3 * mib)).toBeGreaterThan(1);
    expect(bytes / (3 * mib)).toBeLessThan(1.3);
  }
});
