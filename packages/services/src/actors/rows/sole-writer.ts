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

/** All definitions of an instance share it. */
export class SoleWriter {
  readonly #host: RowHost;
  readonly #kept = new Map<string, readonly [Guess, bytes: number]>();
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
    this.#kept.clear();
    this.#bytes = 0;
  }

  guessesOf(kind: number): Guesses {
    return {
      take: (id) => this.#take(`${kind} ${id}`),
      keep: (id, guess) => this.#keep(`${kind} ${id}`, guess),
    };
  }

  get #isPaused(): boolean {
    return this.#host.clock.nowMs() < this.#pausedUntilMs;
  }

  #take(key: string): Guess | undefined {
    const [guess, bytes = 0] = this.#kept.get(key) ?? [];
    this.#kept.delete(key);
    this.#bytes -= bytes;
    return guess;
  }

  #keep(key: string, guess: Guess): void {
    if (this.#isPaused) return;
    this.#take(key);
    const bytes = key.length + bytesOf(guess);
    if (bytes > actorBytesMax) return;
    this.#kept.set(key, [guess, bytes]);
    this.#bytes += bytes;
    if (this.#bytes <= keptBytesMax) return;
    // A search from the start of a map passes its deleted entries, so it makes room for many.
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes <= 0.9 * keptBytesMax) break;
      this.#take(oldest);
    }
  }
}

function bytesOf({ actor, collections }: Guess): number {
  let bytes = framingBytes * (1 + (actor?.timers.length ?? 0)) + (actor?.state.length ?? 0);
  for (const [name, , low, high] of collections?.owned ?? [])
    bytes += framingBytes + name.length + low.length + high.length;
  return bytes;
}
