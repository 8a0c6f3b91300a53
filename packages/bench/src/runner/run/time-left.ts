/** Tells how long a series of measurements will still take, and learns from those that have ended. */

export interface Step {
  readonly kind: 'run' | 'limit';
  /** The same for all repeats of a measurement. */
  readonly name: string;
  /** Warm-up and measured time, which are known beforehand. */
  readonly loadMs: number;
}

/** What start, stop and check are taken to add to a load until one has been timed. */
const overheadMsAtFirst = 1_500;

export class TimeLeft {
  readonly #steps: readonly Step[];
  readonly #overheadsMs = new Map<string, { readonly sum: number; readonly count: number }>();
  #ended = 0;
  #stepBeganMs: number;
  #laterMs: number;

  constructor(steps: readonly Step[], nowMs: number) {
    this.#steps = steps;
    this.#stepBeganMs = nowMs;
    this.#laterMs = this.#expectedLaterMs();
  }

  /** @param told how far the current step said it was, and when; it counts when the step takes longer than expected */
  leftMs(nowMs: number, told: { readonly fraction: number; readonly atMs: number }): number {
    const step = this.#steps[this.#ended];
    if (step === undefined) return 0;
    const byClock = this.#expectedMs(step) - (nowMs - this.#stepBeganMs);
    const byStep = (1 - told.fraction) * step.loadMs - (nowMs - told.atMs);
    return Math.max(byClock, byStep, 0) + this.#laterMs;
  }

  endStep(nowMs: number): void {
    const step = this.#steps[this.#ended];
    if (step === undefined) return;
    for (const key of [step.name, step.kind]) {
      const { sum, count } = this.#overheadsMs.get(key) ?? { sum: 0, count: 0 };
      this.#overheadsMs.set(key, { sum: sum + nowMs - this.#stepBeganMs - step.loadMs, count: count + 1 });
    }
    this.#ended += 1;
    this.#stepBeganMs = nowMs;
    this.#laterMs = this.#expectedLaterMs();
  }

  #expectedLaterMs(): number {
    return this.#steps.slice(this.#ended + 1).reduce((sum, step) => sum + this.#expectedMs(step), 0);
  }

  #expectedMs({ name, kind, loadMs }: Step): number {
    const seen = this.#overheadsMs.get(name) ?? this.#overheadsMs.get(kind);
    return loadMs + (seen === undefined ? overheadMsAtFirst : seen.sum / seen.count);
  }
}
