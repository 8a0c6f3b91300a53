/**
 * Who does work that several processes can do: whoever has last done it acts at once. The others act only if the same
 * work still waits after a random pause, counted from when they saw it. Wakes on etcd follow this rule in `WallClock`.
 *
 * Each replica remembers the `name` in the last command that was no duplicate. Safety does not depend on any of this,
 * because every step may be repeated.
 */
import { crc32 } from 'node:zlib';
import type { Clock } from '@quorate/core';
import { pause } from '@quorate/core/internal';

const standByMsMin = 500;

export class Duty {
  readonly name: string;
  readonly #clock: Clock;
  readonly #standByMs: number;
  /** The work for which this process has last stood by. */
  #awaited: number | undefined;

  /** @param nonce random, unless no other process does the work at the same time */
  constructor(clock: Clock, nonce: string) {
    const random = crc32(nonce);
    this.name = random.toString(36);
    this.#clock = clock;
    this.#standByMs = standByMsMin + (random % standByMsMin);
  }

  /** @param last who has last done the work, if that is known */
  isOfOther(last: string | null | undefined): boolean {
    return Boolean(last) && last !== this.name;
  }

  standBy(signal: AbortSignal): Promise<void> {
    return pause(this.#clock, this.#standByMs, signal);
  }

  /** For a queue that begins with the number `first`. @returns true after a pause, when the queue has to be read again */
  async standsBy(last: string | undefined, first: number | undefined, signal: AbortSignal): Promise<boolean> {
    if (!this.isOfOther(last) || first === this.#awaited) return false;
    this.#awaited = first;
    await this.standBy(signal);
    return true;
  }
}
