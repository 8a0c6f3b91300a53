// @module-tag slow
/** A backup receives and holds only what a restore needs, and a start beside one says so. */
import { Cluster } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { checkedChunks, pathOf } from '../../../cluster/src/app/content.ts';
import { readManifest } from '../../../cluster/src/maintenance/backup/manifest.ts';
import { Files, Kv, Names } from '../../src/index.ts';
import { builtInServices } from '../../src/internal.ts';

const patient = { timeoutMs: 60_000 };
const onDisk = { directory: '/data' };

class Site {
  readonly world = new World({ seed: 1 });
  readonly warnings: string[] = [];

  spawn() {
    return this.world.machine('host').spawn({
      services: builtInServices,
      onEvent: ({ event }, line) => event === 'warning' && this.warnings.push(line),
    });
  }

  play(script: (site: Site) => Promise<void>): Promise<void> {
    return this.world.complete('the script', script(this), 600_000).finally(() => this.world.end());
  }
}

test.each([onDisk, { etcd: { endpoints: ['http://etcd:2379'], prefix: '/app' } }])(
  'a backup of %j has no history, and its restore still rejects old cursors',
  (storage) =>
    new Site().play(async (site) => {
      const cluster = await site.spawn().start({ storage });
      const [kv, names] = [await Kv.open(cluster, patient), await Names.open(cluster, patient)];
      await kv.transact((t) => {
        for (let at = 0; at < 200; at++) t.put(`erased/${at}`, 'erased');
      });
      const changes = kv.watch('password')[Symbol.asyncIterator]();
      await kv.put('password', 'erased');
      const { cursor } = (await changes.next()).value;
      await kv.put('password', 'present');
      await kv.deletePrefix('erased/');
      await names.write('/erased', 1);
      await names.delete('/erased');
      // A session keeps its latest results until its next call.
      await kv.put('other', 1);
      await cluster.backup('/friday');

      const { fileSystem } = site.spawn().platform;
      const chunks: Uint8Array[] = [];
      for (const group of (await readManifest(fileSystem, '/friday')).groups)
        for await (const chunk of checkedChunks(fileSystem, pathOf('/friday', group), group))
          chunks.push(chunk);
      expect(['present', 'erased'].filter((text) => Buffer.concat(chunks).includes(text))).toEqual([
        'present',
      ]);

      // This number is above the count of commands, but below that of changes.
      await Cluster.restore('/friday', site.spawn().on({ directory: '/restored', countFrom: 100 }));
      const restored = await Kv.open(
        await site.spawn().start({ storage: { directory: '/restored' } }),
        patient,
      );
      expect((await restored.get('password'))?.value).toBe('present');
      const resumed = restored.watch('', { from: cursor, timeoutMs: 5_000 })[Symbol.asyncIterator]();
      await expect(resumed.next()).rejects.toMatchObject({ code: 'ERR_COMPACTED' });
    }),
);

test('a backup receives each block once, and lists it for each node', () =>
  new Site().play(async (site) => {
    const cluster = await site.spawn().start({ storage: onDisk });
    const files = await Files.open(cluster, patient);
    for (const name of 'xyz') await files.writeFile(`/${name}`, name.repeat(300_000));
    await files.check();
    let received = 0;
    await cluster.backup('/friday', { onProgress: ({ bytes }) => (received = bytes) });
    expect(Math.round(received / 300_000)).toBe(3);
    expect((await readManifest(site.spawn().platform.fileSystem, '/friday')).files).toHaveLength(9);
  }));

test.each([
  { nodes: 1 },
  { nodes: { a: 'host:7400' }, here: 'a', secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79' },
])('a first start of $nodes fails, and names the data that lies one level below', (options) =>
  new Site().play(async (site) => {
    const { fileSystem } = site.spawn().platform;
    await fileSystem.makeDirectory('/data/old/config');
    await (await fileSystem.open('/data/old/config/cluster.json', 'create')).close();
    const old = await site.spawn().start({ nodes: 1, storage: { directory: '/data/old' } });
    await old.backup('/data/friday');
    await old.stop();
    await expect(site.spawn().start({ ...options, storage: onDisk })).rejects.toMatchObject({
      code: 'ERR_FOREIGN_DATA',
      message: expect.stringContaining('"friday/backup.json", "old/cluster.json"'),
    });
    expect(await fileSystem.list('/data')).not.toContain('cluster.json');
  }),
);
