/** Uploads and downloads as Node's streams, and the app's data as a source of an upload. */
import { Readable, Writable } from 'node:stream';
import { whenAborted } from '../client/abort.ts';
import type { Call } from '../client/call.ts';
import { invalid } from '../limits.ts';
import type { ByteRange, Download } from './download.ts';
import type { FileData } from './options.ts';
import type { Upload } from './upload.ts';

type Done = (error?: Error | null) => void;

export function readStreamOf(
  download: Download,
  range: ByteRange,
  encoding: BufferEncoding | undefined,
  call: Call,
): Readable {
  const opened = download.open(range);
  const stream = new Readable({
    encoding,
    read() {
      opened.then(() => download.next()).then((bytes) => stream.push(bytes ?? null), fail);
    },
    destroy(error, done) {
      void download[Symbol.asyncDispose]().then(() => done(error));
    },
  });
  const fail = (error: Error): void => void stream.destroy(error);
  opened.catch(fail);
  whenAborted(call.signal, () => fail(call.signal.reason));
  return stream;
}

/** @param commit makes the file visible */
export function writeStreamOf(
  upload: Upload,
  commit: () => Promise<unknown>,
  encoding: BufferEncoding | undefined,
  call: Call,
): Writable {
  const report = (work: Promise<unknown>, done: Done): void => void work.then(() => done(), done);
  const stream = new Writable({
    defaultEncoding: encoding,
    write: (chunk: Buffer, _, done) => report(upload.write(chunk), done),
    final(done) {
      // From here on only the commit can tell whether an abort came in time.
      stopListening();
      report(commit(), done);
    },
    destroy(error, done) {
      upload[Symbol.dispose]();
      done(error);
    },
  });
  const stopListening = whenAborted(call.signal, () => stream.destroy(call.signal.reason));
  return stream;
}

/** Writes all of the data. A source that is not read to its end is closed. */
export async function pour(
  data: FileData,
  encoding: BufferEncoding | undefined,
  upload: Upload,
  call: Call,
): Promise<void> {
  if (typeof data === 'string' || ArrayBuffer.isView(data)) return upload.write(bytesOf(data, encoding));
  const source = iteratorOf(data);
  try {
    for (;;) {
      const { done, value } = await call.unlessAborted(async () => source.next());
      if (done === true) return;
      await upload.write(bytesOf(value, encoding));
    }
  } catch (error) {
    // Not awaited: a generator returns only after the item that it waits for.
    void Promise.resolve(source.return?.()).catch(() => undefined);
    if (data instanceof Readable) data.destroy();
    throw error;
  }
}

const allowedData = 'a string, bytes, or a stream or iterable of these';

function iteratorOf(data: object): Iterator<unknown> | AsyncIterator<unknown> {
  // Unlike its iterator, its reader can be cancelled while it waits.
  if (data instanceof ReadableStream) {
    const reader = data.getReader();
    return {
      next: async () => {
        const { done, value } = await reader.read();
        return { done, value };
      },
      return: () => reader.cancel().then(() => ({ done: true, value: undefined })),
    };
  }
  if (isAsyncIterable(data)) return data[Symbol.asyncIterator]();
  if (isIterable(data)) return data[Symbol.iterator]();
  throw invalid('data', data, allowedData);
}

function isAsyncIterable(data: unknown): data is AsyncIterable<unknown> {
  return typeof data === 'object' && data !== null && Symbol.asyncIterator in data;
}

function isIterable(data: unknown): data is Iterable<unknown> {
  return typeof data === 'object' && data !== null && Symbol.iterator in data;
}

function bytesOf(chunk: unknown, encoding: BufferEncoding | undefined): Uint8Array {
  if (typeof chunk === 'string') return Buffer.from(chunk, encoding);
  if (ArrayBuffer.isView(chunk)) return new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength);
  throw invalid('data', chunk, allowedData);
}
