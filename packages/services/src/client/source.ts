/** A stream or iterable that the app has passed to a call. From then on the call receives its errors and has to close it. */
import { EventEmitter } from 'node:events';
import { ReadStream } from 'node:fs';
import { Interface } from 'node:readline';
import type { Readable } from 'node:stream';
import { whenAborted } from '@quorate/core/internal';

export type SourceData = Iterable<unknown> | AsyncIterable<unknown>;
type AnyIterator = Iterator<unknown> | AsyncIterator<unknown>;

const ignore = (): void => undefined;

export class Source implements Disposable {
  readonly iterator: AnyIterator;
  readonly isAsync: boolean;
  readonly #data: SourceData;
  #ahead: Promise<IteratorResult<unknown>> | undefined;
  #isOpen = true;
  #stopListening: (() => void) | undefined;

  constructor(data: SourceData) {
    this.#data = data;
    this.isAsync = isAsyncIterable(data);
    this.iterator = iteratorOf(data);
    // The iterator of a stream listens only from its first read on, and then throws the error that the stream has kept.
    if (isStream(data)) data.on('error', ignore);
  }

  /** For a call whose work may never begin. */
  closeAtAbort(signal: AbortSignal): void {
    this.#stopListening = whenAborted(signal, () => this[Symbol.dispose]());
  }

  /** Starts the next read now, because a generator listens to whatever it wraps only once it runs. */
  readAhead(): void {
    this.#ahead = this.next();
    this.#ahead.catch(ignore);
  }

  next(): Promise<IteratorResult<unknown>> {
    const next = this.#ahead ?? this.#read();
    this.#ahead = undefined;
    return next;
  }

  /** Closes a source that has not ended. It does not wait, because a generator returns only after the item that it waits for. */
  [Symbol.dispose](): void {
    this.#stopListening?.();
    if (!this.#isOpen) return;
    this.#isOpen = false;
    const data = this.#data;
    // A file that is still being opened can fail later, and an error without a listener would end the process.
    if (data instanceof EventEmitter) data.on('error', ignore);
    new Promise((resolve) => resolve(this.iterator.return?.())).catch(ignore);
    if (isStream(data) && !isServerRequest(data)) data.destroy();
    if (data instanceof Interface) {
      data.close();
      // The interface leaves its input open. Anything but a file, such as the terminal, may have other readers.
      const input: unknown = Reflect.get(data, 'input');
      if (input instanceof ReadStream && input.path !== undefined) input.on('error', ignore).destroy();
    }
  }

  async #read(): Promise<IteratorResult<unknown>> {
    const result = await this.iterator.next();
    if (result.done === true) this.#isOpen = false;
    return result;
  }
}

export function isSourceData(data: unknown): data is SourceData {
  return isAsyncIterable(data) || (typeof data === 'object' && data !== null && Symbol.iterator in data);
}

export function isAsyncIterable(data: unknown): data is AsyncIterable<unknown> {
  return typeof data === 'object' && data !== null && Symbol.asyncIterator in data;
}

/** An array or set with its items as they are now, because the app may reuse both after the call. Other data is left. */
export function withFixedItems(data: SourceData, copyOf: (item: object) => unknown): SourceData {
  if (!Array.isArray(data) && !(data instanceof Set)) return data;
  // An item that is listed many times is copied once.
  const copies = new Map<object, unknown>();
  return Array.from(data as Iterable<unknown>, (item) => {
    if (typeof item !== 'object' || item === null) return item;
    if (!copies.has(item)) copies.set(item, copyOf(item));
    return copies.get(item);
  });
}

/** The streams of the package readable-stream are no instances of Node's class. */
function isStream(data: object): data is Readable {
  return data instanceof EventEmitter && 'pipe' in data && 'destroy' in data;
}

/** For a call that rejects its arguments. A source that cannot even be opened must not hide that error. */
export function discard(data: unknown, open = (given: SourceData): Source => new Source(given)): void {
  try {
    if (isSourceData(data) && !isServerRequest(data)) open(data)[Symbol.dispose]();
  } catch {
    // Someone else is reading it, or it has failed by itself.
  }
}

/** Destroying one would close the connection on which the app reports the failure. The server disposes of it. */
function isServerRequest(data: object): boolean {
  return 'httpVersion' in data && 'method' in data && typeof data.method === 'string';
}

function iteratorOf(data: SourceData): AnyIterator {
  if (!(data instanceof ReadableStream))
    return isAsyncIterable(data) ? data[Symbol.asyncIterator]() : data[Symbol.iterator]();
  // Unlike its iterator, its reader can be cancelled while it waits.
  const reader = data.getReader();
  return {
    next: async () => {
      const { done, value } = await reader.read();
      if (done) reader.releaseLock();
      return { done, value };
    },
    return: () => {
      const cancelled = reader.cancel();
      reader.releaseLock();
      return cancelled.then(() => ({ done: true, value: undefined }));
    },
  };
}
