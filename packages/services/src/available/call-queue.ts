/** Lets a few calls run at a time, so that a burst of them does not make a living node look silent. */

const runningMax = 64;

export class CallQueue {
  #running = 0;
  #arrived: (() => void)[] = [];
  /** The oldest is last. */
  #due: (() => void)[] = [];

  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.#running < runningMax) this.#running++;
    else await new Promise<void>((resolve) => this.#arrived.push(resolve));
    try {
      return await work();
    } finally {
      if (this.#due.length === 0) [this.#due, this.#arrived] = [this.#arrived.reverse(), []];
      const next = this.#due.pop();
      if (next === undefined) this.#running--;
      else next();
    }
  }
}
