/** Pairs of byte streams in memory, which deliver in later turns of a clock and can be cut like a real network. */
import type { Clock } from '../../src/async/clock.ts';
import type { ByteStream, ByteStreamEvents } from '../../src/socket/byte-stream.ts';

export class MemoryStream implements ByteStream {
  isClosed = false;
  unsentBytes = 0;
  /** The most bytes in one `onBytes` of the other end. */
  pieceBytes = 2 ** 16;
  /** So many more bytes leave this end. With 0 the connection is half open. */
  #allowance = Infinity;
  readonly #clock: Clock;
  #other: MemoryStream = this;
  #events: ByteStreamEvents | undefined;
  #unsent: Uint8Array[] = [];
  #isPaused = false;

  private constructor(clock: Clock) {
    this.#clock = clock;
  }

  static pair(clock: Clock): [MemoryStream, MemoryStream] {
    const [one, other] = [new MemoryStream(clock), new MemoryStream(clock)];
    one.#other = other;
    other.#other = one;
    return [one, other];
  }

  allow(bytes: number): void {
    this.#allowance = bytes;
    this.#deliverSoon();
  }

  start(events: ByteStreamEvents): void {
    this.#events = events;
    this.#other.#deliverSoon();
  }

  write(bytes: Uint8Array): void {
    if (this.isClosed) return;
    this.#unsent.push(bytes);
    this.unsentBytes += bytes.length;
    this.#deliverSoon();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#other.#deliverSoon();
  }

  close(): void {
    this.isClosed = true;
    this.#events = undefined;
    this.#unsent = [];
    this.unsentBytes = 0;
    this.#deliverSoon();
  }

  #deliverSoon(): void {
    this.#clock.defer(() => this.#deliver());
  }

  #deliver(): void {
    const other = this.#other;
    while (this.#allowance > 0 && other.#events !== undefined && !other.#isPaused) {
      const bytes = this.#unsent.shift();
      if (bytes === undefined) break;
      const piece = bytes.slice(0, Math.min(this.pieceBytes, this.#allowance));
      if (piece.length < bytes.length) this.#unsent.unshift(bytes.subarray(piece.length));
      this.#allowance -= piece.length;
      this.unsentBytes -= piece.length;
      other.#events.onBytes(piece);
      // The receiver may not keep the piece.
      piece.fill(0);
      this.#events?.onSent();
    }
    const events = other.#events;
    if (!this.isClosed || this.#allowance === 0 || events === undefined) return;
    other.close();
    events.onClosed('closed by the other end');
  }
}
