/** How much simulated time the handlers and statements of the app take. */
import type { Random } from '@quorate/core';
import { oneOf, type World } from '@quorate/simulation/internal';

const usualMs = 0.1;
const slowShare = 0.1;
/** The longest stays within the limit of one second on a clock that runs fast. */
const slowHandlerMs = [40, 60, 300, 700];
/** A longer statement would continue in a side thread. */
export const slowStatementMs = 30;

/** Marks a statement that is always slow. Really scanning a table would take the same time in CPU. */
export const slowMark = '/* slow */';

export class WorkTime {
  readonly #world: World;
  readonly #random: Random;
  readonly #hasSlowWork: boolean;

  constructor(world: World, hasSlowWork: boolean) {
    this.#world = world;
    this.#random = world.random.fork('work time');
    this.#hasSlowWork = hasSlowWork;
  }

  /** For code that runs in the thread of every replica. */
  spendInApply(): void {
    this.#world.spend(usualMs);
  }

  /** For the handlers of definitions without `version`. */
  spendInHandler(): void {
    this.#world.spend(this.#drawIsSlow() ? oneOf(this.#random, slowHandlerMs) : usualMs);
  }

  statementMs(text: string): number {
    return text.endsWith(slowMark) || this.#drawIsSlow() ? slowStatementMs : usualMs;
  }

  #drawIsSlow(): boolean {
    return this.#hasSlowWork && this.#random.chance(slowShare);
  }
}
