// @module-tag slow
/** What each call of `Files` does, on a simulated cluster without faults. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { expect, test } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Files, Kv } from '../../src/index.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { blockBytes, contentOf, observed, untilExactly } from './files-cluster.ts';
import { runInSimulation, type SimulatedFilesCluster, withFiles } from './in-simulation.ts';

const content = contentOf('content', 9 * blockBytes + 7);

test(
  'a file of any size comes back as it was written',
  withFiles(async (files) => {
    for (const size of [0, 1, blockBytes - 1, blockBytes, blockBytes + 1, 4 * blockBytes, content.length]) {
      const info = await files.writeFile('/file', content.subarray(0, size));
      expect(info).toMatchObject({ path: '/file', name: 'file', size });
      expect(await files.stat('/file')).toEqual(info);
      expect(await files.readFile('/file')).toEqual(content.subarray(0, size));
      expect(await buffer(files.createReadStream('/file'))).toEqual(content.subarray(0, size));
    }
  }),
);

test(
  'data may be text, any view, an iterable, or a stream of either kind',
  withFiles(async (files) => {
    const reused = function* (): Generator<Uint8Array> {
      const chunk = new Uint8Array(1);
      for (chunk[0] of Buffer.from('abc')) yield chunk;
    };
    const view = new DataView(Uint8Array.from(Buffer.from('-abc-')).buffer, 1, 3);
    const web = ReadableStream.from(['a', Buffer.from('bc')]);
    for (const [at, data] of [
      'abc',
      view,
      ['a', 'bc'],
      reused(),
      Readable.from(['ab', 'c']),
      web,
    ].entries()) {
      await files.writeFile(`/${at}`, data);
      expect(await files.readFile(`/${at}`, { encoding: 'utf8' })).toBe('abc');
    }
    await files.writeFile('/hex', 'c3a4', 'hex');
    expect([await files.readFile('/hex', 'utf8'), await files.readFile('/hex', 'base64')]).toEqual([
      'ä',
      'w6Q=',
    ]);
    const split = `-${'ä'.repeat(blockBytes)}`;
    await pipeline([split], files.createWriteStream('/split'));
    expect((await take(files.createReadStream('/split', 'utf8'))).join('')).toBe(split);
  }),
);

test(
  'start and end are inclusive, and may lie beyond the file',
  withFiles(async (files) => {
    await files.writeFile('/file', content);
    const ranges = [
      [0, 0],
      [5, 1_023],
      [1_023, 1_024],
      [1_024, 8_000],
      [9_000, 99_999],
      [99_999, Infinity],
    ] as const;
    for (const [start, end] of ranges)
      expect(await buffer(files.createReadStream('/file', { start, end }))).toEqual(
        content.subarray(start, end + 1),
      );
  }),
);

test(
  'ifRevision makes a write conditional',
  withFiles(async (files) => {
    const { revision } = await files.writeFile('/file', 'one', { ifRevision: 0 });
    const conflict = { code: 'ERR_CONFLICT', details: { path: '/file', expected: 0, revision } };
    await expect(files.writeFile('/file', 'two', { ifRevision: 0 })).rejects.toMatchObject(conflict);
    await expect(files.appendFile('/file', 'two', { ifRevision: 0 })).rejects.toMatchObject(conflict);
    await expect(
      pipeline(['two'], files.createWriteStream('/file', { ifRevision: 0 })),
    ).rejects.toMatchObject(conflict);
    await files.appendFile('/file', ' more', { ifRevision: revision });
    expect(await files.readFile('/file', 'utf8')).toBe('one more');
  }),
);

test(
  'appends of several clients all take effect, in few blocks',
  withFiles(async (files, cluster) => {
    await using other = await Files.open(cluster.addClient(), { blockBytes });
    const lines = range(40).map((at) => `${at} `.padEnd(99, '.'));
    await Promise.all(
      lines.map((line, at) => (at % 2 === 0 ? files : other).appendFile('/log', `${line}\n`)),
    );
    const log = await files.readFile('/log', 'utf8');
    expect(log.trim().split('\n').sort()).toEqual(lines.sort());
    expect((await files.check()).blocks).toBe(4);
    await files.appendFile('/log', Readable.from([content]));
    await files.appendFile('/log', '');
    expect(await files.readFile('/log')).toEqual(Buffer.concat([Buffer.from(log), content]));
  }),
);

test(
  'a directory exists while a file is below it',
  withFiles(async (files) => {
    expect(await files.readdir('/')).toEqual([]);
    for (const path of ['/a/b/c', '/a/b.txt', '/a/b0', '/z']) await files.writeFile(path, path);
    expect(await files.readdir('/')).toEqual(['a', 'z']);
    expect(await files.readdir('/a', { recursive: true })).toEqual(['b', 'b.txt', 'b/c', 'b0']);
    const entries = await files.readdir('/a', { withFileTypes: true });
    expect(entries.map((entry) => [entry.name, entry.isDirectory(), entry.size])).toEqual([
      ['b', true, 0],
      ['b.txt', false, 8],
      ['b0', false, 5],
    ]);
    expect((await files.stat('/a/b')).isDirectory()).toBe(true);
    const ofOtherKind = [
      files.writeFile('/a', ''),
      files.appendFile('/z/y', 'x'),
      files.writeFile('/', ''),
      files.readFile('/a'),
      files.readdir('/z'),
      files.rm('/a'),
    ];
    expect(await Promise.all(ofOtherKind.map(codeOf))).toEqual(ofOtherKind.map(() => 'ERR_CONFLICT'));
    await files.rm('/a/b/c');
    const missing = [
      files.stat('/a/b'),
      files.readdir('/a/b'),
      files.readFile('/a/b'),
      files.rm('/a/b'),
      files.rename('/a/b', '/y'),
      text(files.createReadStream('/a/b')),
    ];
    expect(await Promise.all(missing.map(codeOf))).toEqual(missing.map(() => 'ERR_NOT_FOUND'));
    await files.rm('/a/b', { force: true });
    await files.rm('/a', { recursive: true });
    expect(await files.readdir('/')).toEqual(['z']);
  }),
);

test(
  'a directory of more than a page is listed, passed over, renamed and removed',
  withFiles(async (files) => {
    await Promise.all(
      [...range(1_100).map((at) => `/big/${at}`), '/big0'].map((path) => files.writeFile(path, '')),
    );
    expect(await files.readdir('/')).toEqual(['big', 'big0']);
    await files.rename('/big', '/moved');
    expect(await files.readdir('/moved')).toHaveLength(1_100);
    await files.rm('/moved', { recursive: true });
    expect(await files.readdir('/')).toEqual(['big0']);
  }),
);

test(
  'rename replaces a file, and refuses what node:fs refuses',
  withFiles(async (files) => {
    for (const path of ['/one', '/two', '/d/three', '/e/four']) await files.writeFile(path, path);
    await files.rename('/one', '/two');
    await files.rename('/two', '/two');
    await files.rename('/d', '/f/g');
    expect([await files.readFile('/two', 'utf8'), await files.readFile('/f/g/three', 'utf8')]).toEqual([
      '/one',
      '/d/three',
    ]);
    for (const [from, to] of [
      ['/two', '/e'],
      ['/e', '/two'],
      ['/e', '/f'],
      ['/e', '/two/x'],
      ['/e/four', '/'],
    ] as const)
      expect(await codeOf(files.rename(from, to))).toBe('ERR_CONFLICT');
    for (const to of ['/e/below', `/${'x'.repeat(1_020)}`])
      expect(await codeOf(files.rename('/e', to))).toBe('ERR_OPTION_INVALID');
    await expect(files.rename('/e', `/${'x'.repeat(1_020)}`)).rejects.toThrow(
      /the rename would give a file a path of \d+ bytes/,
    );
    expect(await files.readdir('/')).toEqual(['e', 'f', 'two']);
  }),
);

test(
  'streams that fail or are destroyed change nothing, and keep no block',
  withFiles(async (files, cluster) => {
    await files.writeFile('/file', content);
    const failing = async function* (): AsyncGenerator<Buffer> {
      yield contentOf('other', 8 * blockBytes);
      throw new Error('the source has failed');
    };
    await expect(pipeline(failing(), files.createWriteStream('/file'))).rejects.toThrow(
      'the source has failed',
    );
    await expect(files.writeFile('/file', failing())).rejects.toThrow('the source has failed');
    await untilExactly(cluster, [content]);
    const [early, late] = [files.createReadStream('/file'), files.createReadStream('/file')];
    early.destroy();
    await once(late, 'readable');
    await once(late.destroy(), 'close');
    await files.rm('/file');
    expect(await files.check()).toMatchObject({ files: 0, blocks: 0, excess: 0, removed: 30 });
  }),
);

test(
  'a signal, a deadline and close end calls and streams, and their sources',
  withFiles(async (files, { simulated }) => {
    await files.writeFile('/file', content);
    const stalled = (): Readable => new Readable({ read: () => undefined });
    const source = stalled();
    expect(await codeOf(files.writeFile('/file', source, { timeoutMs: 100 }))).toBe('ERR_ASK_TIMEOUT');
    expect(source.destroyed).toBe(true);
    const signal = AbortSignal.abort();
    expect(await codeOf(files.writeFile('/file', 'x', { signal }))).toBe('ERR_ABORTED');
    expect(await codeOf(text(files.createReadStream('/file', { signal })))).toBe('ERR_ABORTED');
    expect(await codeOf(pipeline(['x'], files.createWriteStream('/file', { signal })))).toBe('ERR_ABORTED');
    expect(await files.readFile('/file')).toEqual(content);
    const open = [
      pipeline(stalled(), files.createWriteStream('/file')),
      once(files.createReadStream('/file'), 'end'),
    ].map(codeOf);
    await simulated.sleep(100);
    await files.close();
    expect(await Promise.all([...open, codeOf(files.stat('/file'))])).toEqual([
      'ERR_STOPPED',
      'ERR_STOPPED',
      'ERR_STOPPED',
    ]);
  }),
);

test(
  'bad input is refused, and says what is allowed',
  withFiles(async (files, { simulated }) => {
    const bad = <T>(value: unknown): T => value as T;
    const calls = [
      ...[
        { replicas: 0 },
        { blockBytes: 1 },
        { smallFileBytes: 2 ** 16 + 1 },
        { smallFilesBudgetBytes: -1 },
        { blockBytes: 2 ** 24 },
        { lostAfterMs: 1 },
        { scrubEveryMs: 0 },
        { ttlMs: 1 },
        { copies: 3 },
      ].map((options) => () => Files.open(simulated, bad(options))),
      ...['', 'relative', '/a/', '/a//b', '/a/../b', '/a\0', `/${'x'.repeat(1_024)}`, 7].map(
        (path) => () => files.stat(bad(path)),
      ),
      ...[undefined, null, 7, {}, [7], new Uint8Array(25_000 * blockBytes + 1)].map(
        (data) => () => files.writeFile('/file', bad(data)),
      ),
      ...[{ start: -1 }, { start: 2, end: 1 }, { end: 0.5 }, 'utf9', null].map(
        (options) => () => files.createReadStream('/file', bad(options)),
      ),
      () => files.createWriteStream('/file', { ifRevision: -1 }),
      () => files.rename('/file', 'relative'),
      () => files.rm('/file', bad({ recursive: 1 })),
      () => files.readdir('/', bad({ withFileTypes: 'yes' })),
      () => files.check(bad({ onProgress: 1 })),
    ];
    for (const call of calls)
      await expect(async () => call()).rejects.toMatchObject({
        code: 'ERR_OPTION_INVALID',
        message: expect.stringContaining('allowed'),
      });
    expect(await files.readdir('/')).toEqual([]);
  }),
);

test(
  'the keys of the app do not show files, also with shards',
  withFiles(async (files, { simulated }) => {
    await using kv = await Kv.open(simulated, { shards: 2 });
    await files.writeFile('/file', 'text');
    expect(await take(kv.list(''))).toEqual([]);
  }),
);

/** Lists the commands and queries of a client, and the types of its messages to the block actors. */
async function counted(cluster: SimulatedFilesCluster): Promise<{ files: Files; sent: unknown[] }> {
  const sent: unknown[] = [];
  const client = observed(cluster.addClient(), {
    before: ([kind]) => sent.push(kind),
    onAnswer: ({ type }) => sent.push(type),
  });
  return { files: await Files.open(client, { smallFileBytes: 0 }), sent };
}

test('a file of one block costs one command to write and one query to read, and an idle store only polls', () =>
  runInSimulation({}, async (cluster) => {
    const { files, sent } = await counted(cluster);
    await files.writeFile('/first', 'takes the lease');
    sent.length = 0;
    await files.writeFile('/second', 'text');
    await files.readFile('/second');
    expect(sent).toEqual(['put', 'put', 'put', commandKind.commit, 'get', 'get']);
    await cluster.simulated.sleep(20_000);
    sent.length = 0;
    await cluster.simulated.sleep(60_000);
    expect(new Set(sent)).toEqual(new Set(['poll']));
  }));

test('by default the blocks of a large file double after the first 16', () =>
  runInSimulation({}, async ({ simulated }) => {
    const sizes = new Map<string, number>();
    const client = observed(simulated, {
      beforeAsk(message) {
        if (message.type === 'put') sizes.set(message.name, message.bytes.length / 2 ** 20);
      },
    });
    await using files = await Files.open(client);
    const large = randomBytes(21 * 2 ** 20);
    await files.writeFile('/large', large);
    expect([...sizes.values()].sort()).toEqual([...Array(17).fill(1), 2, 2]);
    expect(large.equals(await files.readFile('/large'))).toBe(true);
  }));
