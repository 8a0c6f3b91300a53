/** Lets a few calls run at a time, so that a burst of them does not make a living node look silent. */

/** 64 calls with small values, or 4 with the largest. */
const runningBytesMax = 4 * 2 ** 20;
const callBytesMin = runningBytesMax / 64;

export class CallQueue {
  #runningBytes = 0;
  #arrived: (() => void)[] = [];
  /** The oldest is last. */
  #due: (() => void)[] = [];

  async run<T>(valueBytes: number, work: () => Promise<T>): Promise<T> {
    const bytes = Math.max(valueBytes, callBytesMin);
    await new Promise<void>((resolve) => {
      this.#arrived.push(() => {
        this.#runningBytes += bytes;
        resolve();
      });
      this.#startDue();
    });
    try {
      return await work();
    } finally {
      this.#runningBytes -= bytes;
      this.#startDue();
    }
  }

  #startDue(): void {
    while (this.#runningBytes < runningBytesMax) {
      if (this.#due.length === 0) [this.#due, this.#arrived] = [this.#arrived.reverse(), []];
      const start = this.#due.pop();
      if (start === undefined) return;
      start();
    }
  }
}
