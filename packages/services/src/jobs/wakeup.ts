/** Lets loops wait until the state that they share has changed. */

export class Wakeup {
  #changed: Promise<void> | undefined;
  #resolve = (): void => undefined;

  /** Resolves at the next `wake`. */
  changed(): Promise<void> {
    this.#changed ??= new Promise((resolve) => {
      this.#resolve = resolve;
    });
    return this.#changed;
  }

  wake(): void {
    this.#changed = undefined;
    this.#resolve();
  }
}
