/**
 * While no other instance commits, the actors that this one has last seen are still current, and rounds of calls use them
 * in place of a load. Safety does not depend on this class, because the commit checks all that such a round has assumed.
 */
import type { OtherCommits, RowHost } from '@quorate/cluster/store/format/actor-rows';
import type { Guess, Guesses } from './last-written.ts';

const pauseMs = 10_000;
const [keptBytesMax, actorBytesMax] = [8 * 2 ** 20, 64 * 2 ** 10];
/** About what the objects of an actor, a timer or a collection take on the heap. */
const framingBytes = 400;

/** It stays in its map while a round has its guess, because deleting and adding it would cost more than a handler's run. */
interface Slot {
  readonly byId: Map<string, Slot>;
  readonly id: string;
  guess: Guess | undefined;
  bytes: number;
}

/** All definitions of an instance share it. */
export class SoleWriter {
  readonly #host: RowHost;
  /** Those of all definitions, oldest first. */
  readonly #slots = new Set<Slot>();
  #bytes = 0;
  #otherCommits: OtherCommits = {};
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(host: RowHost) {
    this.#host = host;
  }

  /** To be called before each round. @returns what a guess assumes of the other instances, or undefined if none should be made */
  assume(): OtherCommits | undefined {
    const { otherCommits } = this.#host.rows;
    if (Object.entries(otherCommits).some(([writer, number]) => this.#otherCommits[writer] !== number))
      this.pause();
    this.#otherCommits = otherCommits;
    // A call that waits for its load is known to have had no effect, unlike one that waits for its commit.
    return this.#isPaused || this.#host.outage() !== undefined ? undefined : otherCommits;
  }

  pause(): void {
    this.#pausedUntilMs = this.#host.clock.nowMs() + pauseMs;
    this.#shrinkTo(0);
  }

  /** For one definition. */
  newGuesses(): Guesses {
    const byId = new Map<string, Slot>();
    return {
      take: (id) => {
        const slot = byId.get(id);
        const guess = slot?.guess;
        if (slot !== undefined) slot.guess = undefined;
        return guess;
      },
      keep: (id, guess) => this.#keep(byId, id, guess),
    };
  }

  get #isPaused(): boolean {
    return this.#host.clock.nowMs() < this.#pausedUntilMs;
  }

  #keep(byId: Slot['byId'], id: string, guess: Guess): void {
    const bytes = id.length + bytesOf(guess);
    if (bytes > actorBytesMax || this.#isPaused) return;
    let slot = byId.get(id);
    if (slot === undefined) {
      slot = { byId, id, guess, bytes: 0 };
      byId.set(id, slot);
      this.#slots.add(slot);
    }
    this.#bytes += bytes - slot.bytes;
    slot.guess = guess;
    slot.bytes = bytes;
    // A search from the start of a set passes its deleted entries, so it makes room for many.
    if (this.#bytes > keptBytesMax) this.#shrinkTo(0.9 * keptBytesMax);
  }

  #shrinkTo(bytes: number): void {
    for (const oldest of this.#slots) {
      if (this.#bytes <= bytes) break;
      this.#slots.delete(oldest);
      oldest.byId.delete(oldest.id);
      this.#bytes -= oldest.bytes;
    }
  }
}

function bytesOf({ actor, collections }: Guess): number {
  let bytes = framingBytes * (1 + (actor?.timers.length ?? 0)) + (actor?.state.length ?? 0);
  for (const [name, , low, high] of collections?.owned ?? [])
    bytes += framingBytes + name.length + low.length + high.length;
  return bytes;
}
