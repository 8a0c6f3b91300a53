/** Closes the source of a stream when its reader leaves. A quiet one, such as a socket, would otherwise keep its slot forever. */
import type { Readable } from 'node:stream';
import type { ReadableStream } from 'node:stream/web';
import { types } from 'node:util';

type Source = AsyncIterable<unknown> | Iterable<unknown>;

/**
 * Like `source`, but at the abort a read gives `undefined` at once, so that its loop can leave. A generator stays as it is,
 * because nothing closes it before its next `yield`, and what it throws until then counts.
 */
export function wokenBy(signal: AbortSignal, source: Source): Source {
  if (!(Symbol.asyncIterator in source) || types.isGeneratorObject(source)) return source;
  const { read, close } = open(source);
  let wake: (() => void) | undefined;
  signal.addEventListener('abort', () => wake?.());
  const iterator: AsyncIterator<unknown> = {
    next: () =>
      new Promise((resolve, reject) => {
        wake = () => resolve({ value: undefined });
        Promise.resolve(read()).then(resolve, reject);
        if (signal.aborted) wake();
      }),
    return: async () => ({ done: true, value: await close() }),
  };
  return { [Symbol.asyncIterator]: () => iterator };
}

/** The iterators of Node's and the web's streams would handle `return` only after the read in progress. */
function open(source: AsyncIterable<unknown>): {
  read(): Promise<IteratorResult<unknown>>;
  close(): unknown;
} {
  if (typeof Reflect.get(source, 'getReader') === 'function') {
    const reader = (source as ReadableStream<unknown>).getReader();
    return { read: () => reader.read() as Promise<IteratorResult<unknown>>, close: () => reader.cancel() };
  }
  const iterator = source[Symbol.asyncIterator]();
  return {
    read: () => iterator.next(),
    close() {
      if ('readableEnded' in source) (source as Readable).destroy();
      return iterator.return?.();
    },
  };
}
