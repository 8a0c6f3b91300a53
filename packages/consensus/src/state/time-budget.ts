/** Decides when the commands and queries of a state machine may use the node's thread, but never their outcome. */
import type { Clock } from '@quorate/core';

export interface TimeBudget {
  readonly isOver: boolean;
  /**
   * @param work should return as soon as it can once `isOver`
   * @param account is charged with the time, if turns are measured
   */
  run<T>(work: (isOver?: () => boolean) => T, account?: { unsavedMs: number }): T;
  /** If present, a caller that limits and measures its own work may report it here instead of using `run`. */
  spent?(ms: number): void;
  /** Calls `resume` once in a later turn, after those that have waited for longer. It must not throw. */
  wait(resume: () => void, clock: Pick<Clock, 'defer'>): void;
}

/** For a state machine whose calls are short. */
export const unlimitedTime: TimeBudget = {
  isOver: false,
  run: (work) => work(),
  spent: () => undefined,
  wait: (resume, clock) => clock.defer(resume),
};
