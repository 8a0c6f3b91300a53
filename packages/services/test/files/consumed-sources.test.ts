// @module-tag slow
/** A write from a source that has been consumed is rejected, because it would empty or truncate the file. */
import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { expect, test } from 'vitest';
import type { FileData } from '../../src/files/options.ts';
import { codeOf } from '../calm-cluster.ts';
import { withFiles } from './in-simulation.ts';

const consumed = { code: 'ERR_OPTION_INVALID', message: expect.stringContaining('already been consumed') };

async function* generated(): AsyncGenerator<string> {
  yield 'new';
}

const sources: Record<string, () => FileData> = {
  'a Node stream': () => Readable.from(['new']),
  'a web stream': () => Readable.toWeb(Readable.from(['new'])),
  'an async generator': generated,
  'a generator': function* () {
    yield 'new';
  },
  'an iterator': () => ['new'].values(),
  'an object that always gives the same iterator': () => {
    const iterator = ['new'].values();
    return { [Symbol.iterator]: () => iterator };
  },
  'an object that wraps a stream': () => {
    const stream = Readable.from(['new']);
    return { [Symbol.asyncIterator]: () => stream[Symbol.asyncIterator]() };
  },
};

test(
  'a retry with the same source is rejected',
  withFiles(async (files) => {
    await files.writeFile('/file', 'old');
    for (const [kind, create] of Object.entries(sources)) {
      for (const write of ['writeFile', 'appendFile'] as const) {
        const source = create();
        expect(await codeOf(files[write]('/file', source, { ifRevision: 0 }))).toBe('ERR_CONFLICT');
        await expect(files[write]('/file', source), `${write} from ${kind}`).rejects.toMatchObject(consumed);
      }
    }
    expect(await files.readFile('/file', 'utf8')).toBe('old');
  }),
);

test(
  'a stream that something else has read to its end is rejected, also in a pipe',
  withFiles(async (files) => {
    await files.writeFile('/file', 'old');
    const [stream, webStream] = [Readable.from(['new']), Readable.toWeb(Readable.from(['new']))];
    await Promise.all([text(stream), text(webStream)]);
    await expect(files.writeFile('/file', stream)).rejects.toMatchObject(consumed);
    await expect(files.writeFile('/file', webStream)).rejects.toMatchObject(consumed);
    await expect(pipeline(stream, files.createWriteStream('/file'))).rejects.toMatchObject(consumed);
    await expect(once(stream.pipe(files.createWriteStream('/file')), 'finish')).rejects.toMatchObject(
      consumed,
    );
    expect(await files.readFile('/file', 'utf8')).toBe('old');
  }),
);

test(
  'the rest of a stream whose pipe has failed is rejected',
  withFiles(async (files) => {
    const source = new PassThrough();
    source.write('head');
    const first = source.pipe(files.createWriteStream('/file', { timeoutMs: 100 }));
    expect(await codeOf(once(first, 'finish'))).toBe('ERR_ASK_TIMEOUT');
    source.end('rest');
    await expect(files.writeFile('/file', source)).rejects.toMatchObject(consumed);
  }),
);

test(
  'sources that start again, are empty, or have given a header to the app are accepted',
  withFiles(async (files) => {
    const batch = ['a'];
    const restarting = { [Symbol.asyncIterator]: generated };
    const withHeader = new PassThrough().end('header body');
    withHeader.read('header'.length);
    for (const source of [batch, batch, restarting, restarting, Readable.from([]), withHeader])
      await files.appendFile('/file', source);
    batch.length = 0;
    await files.appendFile('/file', batch);
    expect(await files.readFile('/file', 'utf8')).toBe('aanewnew body');
  }),
);

test(
  'a queue that is drained by each write may be empty, unless the write before has failed',
  withFiles(async (files) => {
    const lines = ['a'];
    const queue = {
      async *[Symbol.asyncIterator]() {
        yield* lines.splice(0);
      },
    };
    for (const write of ['appendFile', 'writeFile'] as const) {
      await files[write]('/full', queue);
      await files[write]('/empty', queue);
      lines.push('b');
    }
    expect([await files.readFile('/full', 'utf8'), await files.readFile('/empty', 'utf8')]).toEqual([
      'b',
      '',
    ]);
    expect(await codeOf(files.writeFile('/full', queue, { ifRevision: 0 }))).toBe('ERR_CONFLICT');
    await expect(files.writeFile('/full', queue)).rejects.toMatchObject(consumed);
  }),
);
