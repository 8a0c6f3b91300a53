/**
 * The texts whose latest read was long, on one replica. A first attempt of such a text would only block the node, and cost
 * it its engine with all caches.
 */
import { digestWith } from '../engine/values.ts';

const textsMax = 128;

export class LongTexts {
  /** The oldest first. A text can have 1 MiB, and a collision only sends a short read to a side thread. */
  readonly #digests = new Set<number>();

  add(text: string): void {
    this.#digests.add(digestWith(0, text));
    const [oldest = 0] = this.#digests;
    if (this.#digests.size > textsMax) this.#digests.delete(oldest);
  }

  /**
   * Whether the text was long. That holds for one call, because with other values the text may be short, and a burst of
   * such calls must not queue for the side threads.
   */
  take(text: string): boolean {
    return this.#digests.size > 0 && this.#digests.delete(digestWith(0, text));
  }
}
