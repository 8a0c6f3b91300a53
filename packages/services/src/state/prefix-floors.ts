/**
 * For each prefix that is watched on this replica, the position of the newest dropped change that may lie under it. A
 * watcher at that position or later has missed nothing, however many changes of other keys were dropped.
 *
 * It is no part of the replicated state, and changes no result of a command. A replica that does not know a prefix takes the
 * floor of the whole history.
 */
import type { Selector } from '../format/message.ts';

interface Watched {
  floor: number;
  /** The floor of the whole history when it was last asked for. */
  askedAt: number;
}

const prefixesMax = 200_000;
/** A prefix is forgotten once this many changes have been dropped without a query for it. */
const forgottenAfter = 2_000_000;

export class PrefixFloors {
  /** Exact keys have an infinite length, so that they are compared with the whole key. */
  readonly #byLength = new Map<number, Map<string, Watched>>();
  #count = 0;

  /** Follows the prefix from now on. @param floor of the whole history */
  floorOf([prefix, isExact]: Selector, floor: number): number {
    const length = isExact ? Number.POSITIVE_INFINITY : prefix.length;
    const ofLength = this.#byLength.get(length) ?? new Map<string, Watched>();
    const watched = ofLength.get(prefix);
    if (watched !== undefined) {
      watched.askedAt = floor;
      return watched.floor;
    }
    if (this.#count === prefixesMax) return floor;
    this.#byLength.set(length, ofLength.set(prefix, { floor, askedAt: floor }));
    this.#count += 1;
    return floor;
  }

  dropped(key: string, position: number): void {
    if (this.#count === 0) return;
    for (const [length, ofLength] of this.#byLength) {
      const watched = ofLength.get(key.slice(0, length));
      if (watched !== undefined) watched.floor = position;
    }
    if (position % forgottenAfter === 0) this.#forget(position - forgottenAfter);
  }

  #forget(askedBefore: number): void {
    for (const [length, ofLength] of this.#byLength) {
      for (const [prefix, { askedAt }] of ofLength) {
        if (askedAt < askedBefore && ofLength.delete(prefix)) this.#count -= 1;
      }
      if (ofLength.size === 0) this.#byLength.delete(length);
    }
  }
}
