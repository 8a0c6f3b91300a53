/**
 * Notices that the callers of a pool keep giving up by `signal` after a long wait.
 *
 * The pool cannot know when a signal will fire, so it cannot refuse such asks in time. Its queue then grows until each ask
 * begins just before it is aborted, and only the app can prevent that.
 */

const longWaitMs = 100;
/** The score rises while a caller leaves for more than one in five of the messages that begin. */
const score = { departure: 4, none: -1, enough: 40 };

/** Lasts from the abort of an ask until the queue is empty. */
export class Departures {
  #hasCallerLeft = false;
  #score = 0;

  /** Callers that leave between the same two messages count once, so that a cancelled batch is one departure. */
  noteDeparture(): void {
    this.#hasCallerLeft = true;
  }

  /**
   * @param waitedMs how long the message that begins now has been in the queue
   * @returns whether callers keep leaving
   */
  noteBeginning(waitedMs: number): boolean {
    const counts = this.#hasCallerLeft && waitedMs >= longWaitMs;
    this.#hasCallerLeft = false;
    this.#score = Math.max(0, this.#score + (counts ? score.departure : score.none));
    return this.#score >= score.enough;
  }
}
