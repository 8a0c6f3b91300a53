/** Uploads and downloads as Node's streams. */
import { Readable, Writable } from 'node:stream';
import { CodedError } from '@quorate/core';
import { withCaller } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import type { ByteRange, Download } from './download.ts';
import { type IdleLimits, uploadTimedOut } from './idle-timer.ts';
import { consumedSource, isConsumed, notePipedInVain } from './sources.ts';
import { StreamWatch, type Transfer, type WatchedStream } from './stream-watch.ts';
import type { Upload } from './upload.ts';

type Done = (error?: Error | null) => void;

export class FileReadStream extends Readable implements WatchedStream {
  /** An error shows where the stream was created, because no promise leads to its consumer. */
  readonly #origin = new Error();
  readonly #download: Download;
  readonly #watch: StreamWatch;
  readonly #opened: Promise<unknown>;
  /** Those that were destroyed stay listed until the stream is piped again. */
  readonly #destinations = new Set<object>();

  constructor(
    download: Download,
    range: ByteRange,
    encoding: BufferEncoding | undefined,
    call: Call,
    limits: IdleLimits,
  ) {
    super({ encoding });
    this.#download = download;
    this.#watch = new StreamWatch(this, downloadTransfer(download), call, limits);
    this.#opened = this.#watch.idle.during(download.open(range));
    this.#opened.catch((error: Error) => this.destroy(error));
    this.#watch.start();
  }

  get hasLostPeers(): boolean {
    return areAllDestroyed(this.#destinations) && this.listenerCount('readable') === 0;
  }

  get hasErrorHandler(): boolean {
    return this.listenerCount('error') > 0;
  }

  override pipe<T extends NodeJS.WritableStream>(destination: T, options?: { end?: boolean | undefined }): T {
    for (const former of this.#destinations) if (isDestroyed(former)) this.#destinations.delete(former);
    this.#destinations.add(destination);
    return super.pipe(destination, options);
  }

  override unpipe(destination?: NodeJS.WritableStream): this {
    if (destination === undefined) this.#destinations.clear();
    else if (!isDestroyed(destination)) this.#destinations.delete(destination);
    return super.unpipe(destination);
  }

  /** A consumer that takes a block in small parts is active, although no new block is fetched. */
  override read(size?: number): ReturnType<Readable['read']> {
    this.#watch.idle.noteActivity();
    return super.read(size);
  }

  override _read(): void {
    this.#watch.idle.during(this.#opened.then(() => this.#download.next())).then(
      (bytes) => this.push(bytes ?? null),
      (error: Error) => this.destroy(error),
    );
  }

  /** @param rest Node passes a callback that its types omit */
  override destroy(error?: Error, ...rest: []): this {
    return super.destroy(withCaller(error, this.#origin), ...rest);
  }

  override _destroy(error: Error | null, done: Done): void {
    this.#watch[Symbol.dispose]();
    void this.#download[Symbol.asyncDispose]().then(() => done(error));
  }
}

export class FileWriteStream extends Writable implements WatchedStream {
  readonly #origin = new Error();
  readonly #upload: Upload;
  readonly #commit: () => Promise<unknown>;
  readonly #watch: StreamWatch;
  /** Node unpipes a source that has ended, but not one that was destroyed. */
  readonly #sources = new Set<object>();

  /** @param commit makes the file visible */
  constructor(
    upload: Upload,
    commit: () => Promise<unknown>,
    encoding: BufferEncoding | undefined,
    call: Call,
    limits: IdleLimits,
  ) {
    super({ defaultEncoding: encoding });
    this.#upload = upload;
    this.#commit = commit;
    this.#watch = new StreamWatch(this, uploadTransfer(upload, call, limits), call, limits);
    this.on('pipe', (source) => {
      this.#sources.add(source);
      // The file would be replaced by what is left of the source, which may be nothing.
      if (isConsumed(source)) this.destroy(consumedSource());
    });
    this.on('unpipe', (source) => this.#sources.delete(source));
    this.#watch.start();
  }

  get hasLostPeers(): boolean {
    return areAllDestroyed(this.#sources);
  }

  /** Each `pipe` adds a listener of its own, which throws the error again if there is no other. */
  get hasErrorHandler(): boolean {
    return this.listenerCount('error') > this.#sources.size;
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: Done): void {
    this.#watch.idle.during(this.#upload.write(chunk)).then(() => done(), done);
  }

  override _final(done: Done): void {
    // From here on only the commit can tell whether an abort came in time.
    this.#watch[Symbol.dispose]();
    this.#commit().then(() => done(), done);
  }

  override destroy(error?: Error, ...rest: []): this {
    return super.destroy(withCaller(error, this.#origin), ...rest);
  }

  override _destroy(error: Error | null, done: Done): void {
    this.#watch[Symbol.dispose]();
    this.#upload[Symbol.dispose]();
    if (!this.writableFinished) for (const source of this.#sources) notePipedInVain(source);
    done(error);
  }
}

function downloadTransfer(download: Download): Transfer {
  return { abandon: () => download.suspend(), dispose: () => void download[Symbol.asyncDispose]() };
}

function uploadTransfer(upload: Upload, call: Call, limits: IdleLimits): Transfer {
  return {
    abandon: (hasLostPeers) => call.abort(hasLostPeers ? sourceDestroyed() : uploadTimedOut(limits)),
    dispose: () => upload[Symbol.dispose](),
  };
}

function sourceDestroyed(): CodedError {
  const line =
    'the stream that was piped into the upload was destroyed before it ended, and the file is unchanged';
  return new CodedError('ERR_ABORTED', line, {});
}

function isDestroyed(stream: object): boolean {
  return 'destroyed' in stream && stream.destroyed === true;
}

function areAllDestroyed(streams: ReadonlySet<object>): boolean {
  return streams.size > 0 && [...streams].every(isDestroyed);
}
