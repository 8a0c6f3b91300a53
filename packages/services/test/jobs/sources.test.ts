// @module-tag slow
/** `map` and the writes of files take a source at once, pass on its errors, and close it on every failure. */
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { PassThrough, Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { discard } from '../../src/client/source.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { blockBytes } from '../files/files-cluster.ts';
import { withFiles } from '../files/in-simulation.ts';
import { simulateJobs } from './simulated-jobs.ts';

const calm = { seed: 1, faults: false };

/** It fails while it is being closed, as the stream of a missing file does. */
function failingLate(): Readable {
  return new Readable({ read: () => undefined, destroy: (_, done) => done(new Error('ENOENT')) });
}

test('map gets the lines that are emitted before its job exists', () =>
  simulateJobs(calm, async ({ open, task }) => {
    const echo = task((line) => line);
    async function* wrapped(lines: AsyncIterable<string>): AsyncGenerator<string> {
      yield* lines;
    }
    for (const isWrapped of [false, true]) {
      await using jobs = await open();
      const lines = createInterface({ input: new PassThrough() });
      const results = jobs.map(echo, isWrapped ? wrapped(lines) : lines, { timeoutMs: 20_000 });
      const early = isWrapped ? take(results) : undefined;
      for (const line of ['a', 'b']) lines.emit('line', line);
      lines.close();
      expect(await (early ?? take(results))).toEqual(['a', 'b']);
    }
  }));

test('map throws an early error of its source, and closes the source when it fails itself', () =>
  simulateJobs(calm, async ({ open, task }) => {
    await using jobs = await open();
    const echo = task((input) => input);
    const broken = new PassThrough();
    const results = jobs.map(echo, broken);
    expect(broken.listenerCount('error')).toBe(1);
    broken.destroy(new Error('ENOENT'));
    await expect(take(results)).rejects.toThrow('ENOENT');

    const sources = [failingLate(), failingLate(), failingLate()] as const;
    expect(() => jobs.map(echo, sources[0], { retries: -1 })).toThrow('retries');
    expect(await codeOf(take(jobs.map(echo, sources[1], { signal: AbortSignal.abort() })))).toBe(
      'ERR_ABORTED',
    );
    expect(await codeOf(take(jobs.map(echo, sources[2], { timeoutMs: 2_000 })))).toBe('ERR_ASK_TIMEOUT');
    expect(sources.map(({ destroyed }) => destroyed)).toEqual([true, true, true]);

    // Cancelling a web stream ends its read without an error.
    const web = new ReadableStream();
    expect(await codeOf(take(jobs.map(echo, web, { timeoutMs: 2_000 })))).toBe('ERR_ASK_TIMEOUT');
    expect(await take(jobs.map(echo, [Promise.resolve(1), 2]))).toEqual([1, 2]);
  }));

test(
  'a write closes its source if it is rejected before it reads, and a retry cannot empty the file',
  withFiles(async (files) => {
    for (const write of ['writeFile', 'appendFile'] as const) {
      const sources = [failingLate(), failingLate()] as const;
      expect(await codeOf(files[write]('relative', sources[0]))).toBe('ERR_OPTION_INVALID');
      expect(await codeOf(files[write]('/a', sources[1], { signal: AbortSignal.abort() }))).toBe(
        'ERR_ABORTED',
      );
      for (const source of sources)
        expect([source.destroyed, source.listenerCount('error') > 0]).toEqual([true, true]);
    }
    const generator = (function* () {
      yield 'new';
    })();
    await codeOf(files.writeFile('relative', generator));
    await expect(files.writeFile('/a', generator)).rejects.toThrow('already been consumed');
  }),
);

test(
  'a buffer of several blocks can be reused as soon as the call is made',
  withFiles(async (files) => {
    const buffer = Buffer.alloc(8 * blockBytes, 'a');
    const written = files.writeFile('/a', buffer);
    buffer.fill('b');
    await written;
    expect((await files.readFile('/a')).includes('b')).toBe(false);
  }),
);

test('a server can still answer a request that a call has rejected', async () => {
  await using server = createServer((incoming, response) => {
    discard(incoming);
    response.writeHead(400, { connection: 'close' }).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const upload = request({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, method: 'PUT' });
  upload.write('unfinished');
  const [response] = await once(upload, 'response');
  upload.destroy();
  expect(response.statusCode).toBe(400);
});

test('map fixes the items of an array at the call, and closes a file behind lines at an early abort', () =>
  simulateJobs(calm, async ({ open, task }) => {
    await using jobs = await open();
    const echo = task((input) => input);
    const batch = [{ n: 1 }, { n: 2 }];
    const results = jobs.map(echo, batch, { timeoutMs: 20_000 });
    Object.assign(batch.pop() as object, { n: 3 });
    expect(await take(results)).toEqual([{ n: 1 }, { n: 2 }]);

    const [input, stop] = [createReadStream(new URL(import.meta.url)), new AbortController()];
    jobs.map(echo, createInterface({ input }), { signal: stop.signal });
    stop.abort();
    expect(input.destroyed).toBe(true);
  }));
