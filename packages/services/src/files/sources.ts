/** The app's data as the source of an upload. */
import { Readable } from 'node:stream';
import { CodedError } from '@quorate/core';
import type { Call } from '../client/call.ts';
import { discard, isAsyncIterable, isSourceData, Source, withFixedItems } from '../client/source.ts';
import { invalid } from '../format/limits.ts';
import { type IdleLimits, IdleTimer, uploadTimedOut } from './idle-timer.ts';
import type { FileData } from './options.ts';
import type { Upload } from './upload.ts';

const allowedData = 'a string, bytes, or a stream or iterable of these';

/** Streams and iterators that a write has taken. They cannot be rewound, so a second write would get only the rest. */
const taken = new WeakSet<object>();
/**
 * Async iterables that have given data to a write which has not succeeded. Such an object may start again for each write,
 * or may wrap a single stream.
 */
const haveGivenData = new WeakSet<object>();

/**
 * Writes all of the data. A source that is not read to its end is closed.
 * @throws CodedError ERR_OPTION_INVALID for a source that has been consumed
 */
export async function pour(
  data: FileData,
  encoding: BufferEncoding | undefined,
  upload: Upload,
  call: Call,
  limits: IdleLimits & { readonly blockBytes: number },
): Promise<void> {
  if (typeof data === 'string') return upload.write(bytesOf(data, encoding));
  if (ArrayBuffer.isView(data)) {
    const bytes = bytesOf(data, encoding);
    // The upload copies only the first block during the call, and the app may reuse its buffer after that.
    return upload.write(bytes.length > limits.blockBytes ? bytes.slice() : bytes);
  }
  const copyOf = (chunk: object): unknown =>
    ArrayBuffer.isView(chunk) ? bytesOf(chunk, encoding).slice() : chunk;
  using source = take(withFixedItems(data, copyOf));
  // The app may have read a header from a stream and pass the rest, so a used source is rejected only if it is empty.
  let seemsConsumed = haveGivenData.has(data) || (data instanceof ReadableStream && wasRead(data));
  using idle = new IdleTimer(limits, (idleMs) => {
    if (idleMs >= limits.idleTimeoutMs) call.abort(uploadTimedOut(limits));
  });
  try {
    for (;;) {
      const { done, value } = await call.unlessAborted(() => source.next());
      if (done === true) break;
      seemsConsumed = false;
      if (isAsyncIterable(data)) haveGivenData.add(data);
      await idle.during(upload.write(bytesOf(value, encoding)));
    }
  } catch (error) {
    // This includes the request of a server, so that a sender that has stalled loses its connection.
    if (data instanceof Readable) data.destroy();
    throw error;
  }
  if (seemsConsumed) throw consumedSource();
}

/** Closes the source of a write whose arguments were rejected. A retry with it is rejected too. */
export function discardSource(data: FileData | undefined): void {
  if (!ArrayBuffer.isView(data)) discard(data, take);
}

/** The next write from this source is no retry, so it may be empty, as a queue that was drained is. */
export function noteWritten(data: FileData): void {
  if (typeof data === 'object') haveGivenData.delete(data);
}

/** Whether an earlier write has taken it, or it is a Node stream that has given all its data to another consumer. */
export function isConsumed(data: object): boolean {
  return taken.has(data) || ('readableEnded' in data && data.readableEnded === true && wasRead(data));
}

/** For a stream that was piped into an upload which has failed: what it has given so far is gone. */
export function notePipedInVain(stream: object): void {
  if (wasRead(stream)) taken.add(stream);
}

export function consumedSource(): CodedError {
  const allowed = 'a stream or iterator that has not been used; create a new one for each attempt';
  const line = `the source of the data has already been consumed, and the file is unchanged; allowed: ${allowed}`;
  return new CodedError('ERR_OPTION_INVALID', line, { option: 'data', allowed });
}

function wasRead(stream: object): boolean {
  // It accepts web streams too, although its type does not say so.
  return Readable.isDisturbed(stream as Readable);
}

function take(data: object): Source {
  if (!isSourceData(data)) throw invalid('data', data, allowedData);
  if (isConsumed(data) || (data instanceof ReadableStream && data.locked)) throw consumedSource();
  const isStream = data instanceof ReadableStream || 'readableEnded' in data;
  const source = new Source(data);
  if (taken.has(source.iterator)) throw consumedSource();
  taken.add(isStream ? data : source.iterator);
  return source;
}

function bytesOf(chunk: unknown, encoding: BufferEncoding | undefined): Uint8Array {
  if (typeof chunk === 'string') return Buffer.from(chunk, encoding);
  if (ArrayBuffer.isView(chunk)) return new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength);
  throw invalid('data', chunk, allowedData);
}
