/** For a state machine whose snapshot comes in parts that it reads from its live state. */
import type { Clock } from '@quorate/core';

type Part = Promise<IteratorResult<Uint8Array>>;
type DrawingClock = Pick<Clock, 'nowMs' | 'after' | 'defer'>;

/** How long the reading may hold the thread in one go: heartbeats have to be sent meanwhile. */
const sliceMs = 5;

/**
 * Reads a snapshot into memory while commands wait, so that all of its parts are of the same moment even if the state
 * machine reads them from its live state. What has not come in time is read later, while commands continue.
 */
export class SnapshotAhead implements AsyncIterable<Uint8Array> {
  readonly #rest: AsyncIterator<Uint8Array>;
  readonly #ahead: Part[] = [];
  /** Resolves when commands need not wait any more: because all parts are here, or because the time is up. */
  readonly drawn: Promise<'in time' | 'too slow'>;

  /** @param waitMsMax how long commands may wait */
  constructor(chunks: AsyncIterable<Uint8Array>, clock: DrawingClock, waitMsMax: number) {
    this.#rest = chunks[Symbol.asyncIterator]();
    this.drawn = this.#draw(clock, waitMsMax);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    await this.drawn;
    try {
      for (
        let part = this.#ahead.shift();
        part !== undefined;
        part = this.#ahead.shift() ?? this.#rest.next()
      ) {
        const { done, value } = await part;
        if (done === true) return;
        yield value;
      }
    } finally {
      await this.#rest.return?.();
    }
  }

  async #draw(clock: DrawingClock, waitMsMax: number): Promise<'in time' | 'too slow'> {
    let timeIsUp: (end: undefined) => void = () => undefined;
    const end = new Promise<undefined>((resolve) => {
      timeIsUp = resolve;
    });
    const timer = clock.after(waitMsMax, () => timeIsUp(undefined));
    try {
      for (let sliceEndMs = clock.nowMs() + sliceMs; ; ) {
        const part = this.#rest.next();
        this.#ahead.push(part);
        const came = await Promise.race([part, end]);
        if (came === undefined) return 'too slow';
        if (came.done === true) return 'in time';
        if (clock.nowMs() < sliceEndMs) continue;
        await new Promise<void>((resolve) => clock.defer(resolve));
        sliceEndMs = clock.nowMs() + sliceMs;
      }
    } catch {
      // The error is thrown again to the caller that iterates over the parts.
      return 'in time';
    } finally {
      timer.cancel();
    }
  }
}
