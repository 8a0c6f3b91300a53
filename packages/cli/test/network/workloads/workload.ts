/** What the workloads have in common. They record their histories in the test's process, so that all share one clock. */
import type { Random } from '@quorate/core';
import type { Answer, AppCalls } from '../app-calls.ts';

/** One process of the app, for the duration of a step. */
export interface Caller {
  readonly random: Random;
  /** The deadline for the calls of this step. */
  readonly limit: { readonly timeoutMs: number };
  call<Name extends keyof AppCalls>(name: Name, ...given: Parameters<AppCalls[Name]>): Promise<Answer<Name>>;
  /** Counts something that has succeeded. */
  count(achievement: string): void;
}

/** Makes a call on the healed cluster. It throws if the call fails. */
export type FinalCall = <Name extends keyof AppCalls>(
  name: Name,
  ...given: Parameters<AppCalls[Name]>
) => Promise<ReturnType<AppCalls[Name]>>;

export const patient = { timeoutMs: 60_000 };

export interface Workload {
  readonly name: string;
  /** What its steps count. A run fails if one of these has hardly ever happened. */
  readonly achievements: readonly string[];
  step(caller: Caller): Promise<void>;
  /** Reads everything once more, so that a lost write shows in the history. */
  finish(call: FinalCall): Promise<void>;
  /** @returns what is wrong with the history */
  check(): string[];
  /** Writes the history into a file whose path begins with `path`. */
  save(path: string): Promise<void>;
}

/** A few keys are contended at a time. The window moves on, and the keys behind it must keep their last values. */
export class KeyWindow {
  readonly #width: number;
  readonly #drawsPerKey: number;
  #draws = 0;

  constructor(width: number, drawsPerKey: number) {
    this.#width = width;
    this.#drawsPerKey = drawsPerKey;
  }

  get all(): number[] {
    return Array.from({ length: this.#first + this.#width }, (_, key) => key);
  }

  draw(random: Random): number {
    this.#draws += 1;
    return this.#first + random.below(this.#width);
  }

  get #first(): number {
    return Math.floor(this.#draws / this.#drawsPerKey);
  }
}
