/**
 * How much the rounds of one sort get through. The handler thread begins no task after its time is up, so whatever a round
 * loads beyond that is loaded again, and whatever an instance claims beyond that is claimed again.
 */

/** How many of its calls, or of its woken actors, a round has dealt with in each way. */
export interface Progress {
  /** They have run, or wait for something other than the time of a round. */
  readonly done: number;
  /** Their runs have lacked entries of a collection. */
  readonly discarded: number;
  /** The round has ended before their turn. */
  readonly passedOver: number;
}

export const roundSize = { min: 8, max: 1_024 };
/** About a third of a claim, because actors with further work may double the queue, and the pace varies. */
const horizonMs = 700;
/** The weight of the earlier rounds in the rate. */
const decay = 0.75;

export class Pace {
  #size = roundSize.max;
  #claimsMax = roundSize.max;
  #done = 0;
  #tookMs = 0;

  /** How much the next round should take. */
  get size(): number {
    return this.#size;
  }

  /** How many actors can wait for a round, and still be reached well before their claims expire. */
  get claimsMax(): number {
    return this.#claimsMax;
  }

  /** @param tookMs includes the round of the other sort, with which this one takes turns */
  note({ done, discarded, passedOver }: Progress, tookMs: number): void {
    // A discarded run takes almost no time, so it is no reason to grow.
    const size = passedOver > 0 ? Math.ceil(1.5 * (done + discarded)) : Math.max(this.#size, 2 * done);
    this.#size = Math.min(roundSize.max, Math.max(roundSize.min, size));
    this.#done = decay * this.#done + done;
    this.#tookMs = decay * this.#tookMs + Math.max(1, tookMs);
    const inTime = Math.floor((horizonMs * this.#done) / this.#tookMs);
    // A round with time to spare shows only that the pace is at least this high.
    const hadSpareTime = passedOver === 0 && tookMs < horizonMs;
    this.#claimsMax = Math.max(this.#size, inTime, hadSpareTime ? this.#claimsMax : 0);
  }
}
