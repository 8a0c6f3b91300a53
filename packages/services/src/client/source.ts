/** A stream or iterable that the app has passed to a call. From then on the call receives its errors and has to close it. */
import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';

export type SourceData = Iterable<unknown> | AsyncIterable<unknown>;
type AnyIterator = Iterator<unknown> | AsyncIterator<unknown>;

const ignore = (): void => undefined;

export class Source implements Disposable {
  readonly iterator: AnyIterator;
  readonly isAsync: boolean;
  readonly #data: SourceData;
  #ahead: Promise<IteratorResult<unknown>> | undefined;
  #isOpen = true;

  constructor(data: SourceData) {
    this.#data = data;
    this.isAsync = isAsyncIterable(data);
    this.iterator = iteratorOf(data);
    // The iterator of a stream listens only from its first read on, and then throws the error that the stream has kept.
    if (data instanceof Readable) data.on('error', ignore);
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
    if (!this.#isOpen) return;
    this.#isOpen = false;
    const data = this.#data;
    // A file that is still being opened can fail later, and an error without a listener would end the process.
    if (data instanceof EventEmitter) data.on('error', ignore);
    new Promise((resolve) => resolve(this.iterator.return?.())).catch(ignore);
    if (data instanceof Readable && !isServerRequest(data)) data.destroy();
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
