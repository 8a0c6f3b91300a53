/** Estimates how many calls of one actor fit into an entry, from the answers that arrive together. */

export const firstWindow = 256;
const halvedWindowMin = 8;
const growthMin = 1 / 16;

export class CallWindow {
  size = firstWindow;
  /** It is small after calls were left over, and doubles each time that all have run. */
  #growth = 1;

  /** All of these calls have run, and more are waiting. */
  grow(ran: number): void {
    this.size += Math.ceil(ran * this.#growth);
    this.#growth = Math.min(1, 2 * this.#growth);
  }

  /** The entry had no time or room for more than these. */
  shrink(ran: number): void {
    this.size = ran > 0 ? ran : Math.max(halvedWindowMin, this.size >> 1);
    this.#growth = growthMin;
  }
}
