/** What `Files` promises. Each test runs in the simulation and on real threads, and has a planted bug. */
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { Files } from '@quorate/services';
import { rendezvousOrder } from '../../src/shard/rendezvous-hash.ts';
import { begun, range } from '../contract/steps.ts';
import { Hold } from '../intercept.ts';
import {
  blockBytes,
  blockNamesOf,
  contentOf,
  copiesOn,
  eventually,
  type FilesCluster,
  type FilesTest,
  observed,
  sleep,
  untilExactly,
} from './files-cluster.ts';

function open(cluster: FilesCluster): Promise<Files> {
  return Files.open(cluster.addClient(), { blockBytes, lostAfterMs: cluster.lostAfterMs, timeoutMs: 60_000 });
}

async function written(cluster: FilesCluster, files: Files, path: string, blocks: number): Promise<Buffer> {
  const content = contentOf(path, blocks * blockBytes);
  await files.writeFile(path, content);
  await files.check();
  await untilExactly(cluster, [content]);
  return content;
}

async function assertContent(read: Promise<Buffer>, content: Buffer): Promise<void> {
  assert((await read).equals(content), 'other bytes were read than written');
}

/** Stops when `first` is stored: an upload has at most four blocks under way. */
async function* stopping(first: Buffer, hold: Hold): AsyncGenerator<Buffer> {
  yield first;
  yield padding;
  await hold.pass();
}

const padding = contentOf('padding', 4 * blockBytes);

export const rottenCopy: FilesTest = {
  name: 'a rotten copy is not served, is mended, and is never removed before that',
  async run(cluster) {
    await using files = await open(cluster);
    const content = await written(cluster, files, '/file', 6);
    const names = blockNamesOf(content);
    const rotFirst = async (name: string, count: number): Promise<void> => {
      for (const node of rendezvousOrder(name, cluster.nodes).slice(0, count)) await cluster.rot(node, name);
    };
    for (const name of names) await rotFirst(name, 2);
    await assertContent(files.readFile('/file'), content);
    await untilExactly(cluster, [content]);

    const [block = ''] = names;
    await rotFirst(block, 3);
    await assert.rejects(files.readFile('/file'), { code: 'ERR_DATA_LOST', message: /"\/file"/ });
    assert.deepEqual((await files.check()).lacking, [{ block, copies: 0, missing: 3, paths: ['/file'] }]);
    assert.equal((await copiesOn(cluster)).get(block), 300);
  },
};

export const nodeLost: FilesTest = {
  name: 'after a node is lost under load, each block has three copies again within 60 s',
  async run(cluster) {
    await using files = await open(cluster);
    const names = blockNamesOf(await written(cluster, files, '/file', 24));
    let isRepaired = false;
    const load = async (): Promise<void> => {
      for (let at = 0; !isRepaired; at++) {
        await files.writeFile('/load', `version ${at}`);
        assert.equal(await files.readFile('/load', 'utf8'), `version ${at}`);
        await sleep(cluster.clock, cluster.lostAfterMs / 15);
      }
    };
    const loaded = begun(load());
    await cluster.faults.kill('b');
    const areWhole = async (): Promise<boolean> => {
      const copies = await copiesOn(cluster, ['a', 'c', 'd']);
      return names.every((name) => copies.get(name) === 3);
    };
    await eventually(cluster.clock, 'copies are still missing', areWhole, 60_000);
    isRepaired = true;
    await loaded;
    await cluster.faults.restart('b');
  },
};

export const nodeReturns: FilesTest = {
  name: 'when a node returns, the excess goes and nothing is lost',
  async run(cluster) {
    await using files = await open(cluster);
    const content = await written(cluster, files, '/file', 12);
    const [block = ''] = (await cluster.blocksOf('b')).keys();
    const others = rendezvousOrder(block, cluster.nodes)
      .slice(0, 3)
      .filter((node) => node !== 'b');
    await files.writeFile('/removed', contentOf('removed', 4 * blockBytes));
    await cluster.rot('b', block);
    await cluster.faults.kill('b');
    await files.rm('/removed');
    await sleep(cluster.clock, cluster.lostAfterMs);
    await untilExactly(cluster, [content], ['a', 'c', 'd']);
    // Now the only good copy is the one that is about to be excess.
    for (const node of others) await cluster.rot(node, block);
    await cluster.faults.restart('b');
    await untilExactly(cluster, [content]);
  },
};

function sweepDuringUpload(name: string, meanwhile: (cluster: FilesCluster) => Promise<void>): FilesTest {
  return {
    name,
    async run(cluster) {
      await using sweeper = await open(cluster);
      await using writer = await Files.open(cluster.addClient(), {
        blockBytes,
        ttlMs: 60_000,
        timeoutMs: 60_000,
      });
      const content = await written(cluster, sweeper, '/old', 3);
      const hold = new Hold();
      const upload = begun(writer.writeFile('/new', stopping(content, hold)));
      await hold.reached;
      await sweeper.rm('/old');
      await meanwhile(cluster);
      await sweeper.check();
      hold.release();
      await upload;
      await assertContent(sweeper.readFile('/new'), Buffer.concat([content, padding]));
    },
  };
}

export const sweepRacesUpload = sweepDuringUpload(
  'a sweep spares an old block that an upload uses again',
  async () => undefined,
);

export const sweepAfterRestart = sweepDuringUpload(
  'restarted nodes spare the blocks of an upload that was open',
  async ({ nodes, faults }) => {
    for (const node of nodes) await faults.restart(node);
  },
);

export const writerKilled: FilesTest = {
  name: 'a writer that is killed midway leaves the old file whole, and its blocks are collected',
  async run(cluster) {
    await using files = await open(cluster);
    const content = await written(cluster, files, '/file', 3);
    const client = cluster.addClient();
    const writer = await Files.open(client, { blockBytes, ttlMs: 3_000, timeoutMs: 60_000 });
    const hold = new Hold();
    const upload = writer.writeFile('/file', stopping(contentOf('new', 3 * blockBytes), hold));
    await Promise.race([hold.reached, upload]);
    await client.kill();
    await assertContent(files.readFile('/file'), content);
    await untilExactly(cluster, [content]);
  },
};

export const boundedMemory: FilesTest = {
  name: 'streams hold a few blocks, however fast the source and however slow the reader is',
  async run(cluster) {
    const answered = { put: new Set<string>(), get: new Set<string>() };
    const client = observed(cluster.addClient(), {
      onAnswer(message) {
        if (message.type === 'put' || message.type === 'get') answered[message.type].add(message.name);
      },
    });
    // Large enough for the nodes to free each at once.
    const size = 300_000;
    await using files = await Files.open(client, { blockBytes: size, timeoutMs: 60_000 });
    const blocks = range(14).map((at) => contentOf(`block ${at}`, size));
    let aheadMax = 0;
    const source = function* (): Generator<Buffer> {
      for (const [at, block] of blocks.entries()) {
        aheadMax = Math.max(aheadMax, at - answered.put.size);
        yield block;
      }
    };
    await pipeline(source(), files.createWriteStream('/file'));
    assert(aheadMax <= 4, `the source was ${aheadMax} blocks ahead of the disks`);
    let read = 0;
    for await (const chunk of files.createReadStream('/file')) {
      assert.deepEqual(chunk, Buffer.concat(blocks.slice(read, read + chunk.length / size)));
      read += chunk.length / size;
      await sleep(cluster.clock, 20);
      assert(
        answered.get.size - read <= 5,
        `${answered.get.size - read} blocks were fetched ahead of the reader`,
      );
    }
    assert.equal(read, blocks.length);
  },
};

export const readerKeepsVersion: FilesTest = {
  name: 'a reader keeps its version while the file is replaced and swept',
  async run(cluster) {
    await using files = await open(cluster);
    await using reader = await open(cluster);
    // The file is larger than the buffer of a stream, which is 64 KiB since Node 22.
    const content = await written(cluster, files, '/file', 100);
    const stream = reader.createReadStream('/file');
    await new Promise((resolve) => stream.once('readable', resolve));
    await files.writeFile('/file', 'new');
    await files.check();
    await assertContent(buffer(stream), content);
    await untilExactly(cluster, [Buffer.from('new')]);
  },
};

export const contract: readonly FilesTest[] = [
  rottenCopy,
  nodeLost,
  nodeReturns,
  sweepRacesUpload,
  sweepAfterRestart,
  writerKilled,
  boundedMemory,
  readerKeepsVersion,
];
