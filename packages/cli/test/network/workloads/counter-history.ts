/** The history of a counter that every write raises by one, checked while it is recorded. */

export class CounterHistory {
  readonly problems: string[] = [];
  readonly #name: string;
  readonly #reached = new Set<number>();
  /** The highest value that has been seen. */
  #floor = 0;
  /** The number of increments that have been sent and are not known to have failed. */
  #ceiling = 0;

  constructor(name: string) {
    this.#name = name;
  }

  /** Call it before a read is sent. @returns the function that takes the value read */
  reading(): (value: number) => void {
    const floor = this.#floor;
    return (value) => this.#saw(value, floor);
  }

  /** Call it before an increment is sent. @returns the function that takes the new value, or what became of the call */
  raising(): (outcome: number | 'failed' | 'unknown') => void {
    const floor = this.#floor;
    this.#ceiling += 1;
    return (outcome) => {
      if (outcome === 'failed') this.#ceiling -= 1;
      if (typeof outcome !== 'number') return;
      if (this.#reached.has(outcome)) this.problems.push(`${this.#name} was raised to ${outcome} twice`);
      this.#reached.add(outcome);
      this.#saw(outcome, floor + 1);
    };
  }

  #saw(value: number, least: number): void {
    if (!Number.isInteger(value) || value < least || value > this.#ceiling)
      this.problems.push(`${this.#name} was ${value}; possible: ${least} to ${this.#ceiling}`);
    this.#floor = Math.max(this.#floor, value);
  }
}
