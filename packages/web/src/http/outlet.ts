/** The body of a response, whose large chunks count against their caller until the connection has taken them. */
import { afterInBackground, whenAborted } from '@quorate/core/internal';
import { largeBytes, type Share } from './shares.ts';

/** A framework may neither read nor cancel a body. `listener` drops a connection that takes nothing for this long. */
const forgottenMs = 60_000;

interface Producer {
  /** The reader waits for a chunk. */
  readonly pull: () => void;
  /** The reader has left. */
  readonly stop: () => void;
}

export class Outlet {
  readonly body: ReadableStream<Uint8Array>;
  isWanted = false;
  readonly #share: Share;
  #output: ReadableStreamDefaultController<Uint8Array> | undefined;
  readonly #releases: (() => void)[] = [];
  #ending: { cancel(): void } | undefined;

  constructor(share: Share, producer?: Producer) {
    this.#share = share;
    const start = (output: ReadableStreamDefaultController<Uint8Array>): void => {
      this.#output = output;
    };
    const pull = (): void => {
      if (this.#ending) return this.#close();
      this.#release();
      this.isWanted = true;
      producer?.pull();
    };
    const cancel = (): void => {
      this.#output = undefined;
      this.#close();
      producer?.stop();
    };
    this.body = new ReadableStream({ start, pull, cancel }, { highWaterMark: 0 });
  }

  write(chunk: Uint8Array): void {
    if (this.#output === undefined) return;
    this.isWanted = false;
    if (chunk.length >= largeBytes) this.#releases.push(this.#share.holdBytes(chunk));
    this.#output.enqueue(chunk);
  }

  /** A closed body is not pulled again, so it stays open until its chunks are taken, or its client has `left`. */
  end(left: AbortSignal): void {
    if (this.#releases.length === 0) return this.#close();
    this.#ending ??= afterInBackground(forgottenMs, () => this.#close());
    whenAborted(left, () => this.#close());
  }

  #close(): void {
    this.#output?.close();
    this.#output = undefined;
    this.isWanted = false;
    this.#ending?.cancel();
    this.#release();
  }

  #release(): void {
    while (this.#releases.length > 0) this.#releases.pop()?.();
  }
}
