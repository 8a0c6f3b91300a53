/** A way to send messages to another thread that `actors` measures: Quorate's actors, or what one would take in their place. */
import type { Numbered } from './counter.ts';

export interface Library {
  readonly name: string;
  /**
   * Starts a thread with one counter in it.
   * @param outstanding how many messages will be under way at most
   */
  start(outstanding: number): Promise<Thread>;
}

/** Text in place of an operation says why the library has none. */
export interface Thread {
  ask(message: Numbered): Promise<number>;
  readonly tell: ((message: Numbered) => void) | string;
  /** Makes another counter in this thread. */
  readonly spawn: (() => Promise<Spawned>) | string;
  stop(): Promise<void>;
}

export interface Spawned {
  ask(message: Numbered): Promise<number>;
  /** Does not wait for the end. */
  stop(): void;
}

/** An answer that takes longer counts as lost. */
export const answerMsMax = 30_000;
