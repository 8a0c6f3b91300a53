/** A failed `wake` is rolled back, so its deadline stays due. From level 4 on it pauses, instead of running for every entry. */

import type { Marks } from '../replication/state/pages/page-format.ts';
import { budgets, revisesSql, wakePausesMs } from './engine/limits.ts';
import { SqlError } from './engine/sql-error.ts';
import type { SqlState } from './sql-state.ts';

/** When the pause ends. Undefined if there is none, or a command has removed the deadlines that were due at the failure. */
export function pausedUntilMs({ failedWake }: Marks, dueAtMs: number | undefined): number | undefined {
  const isPaused = failedWake !== undefined && typeof dueAtMs === 'number' && dueAtMs <= failedWake.atMs;
  return isPaused ? failedWake.atMs + failedWake.pauseMs : undefined;
}

export function wakeOrPause(state: SqlState, atMs: number, wake: () => void): void {
  const { pages } = state;
  const { level, failedWake } = pages.marks;
  if (!revisesSql(level)) return state.write(wake);
  try {
    state.write(wake, { budget: budgets.indivisible });
    pages.marks = { ...pages.marks, failedWake: undefined };
  } catch (error) {
    const { first, afterLimit, max } = wakePausesMs;
    const min = error instanceof SqlError && error.code === 'SQLITE_LIMIT' ? afterLimit : first;
    const pauseMs = Math.min(max, Math.max(min, 2 * (failedWake?.pauseMs ?? 0)));
    pages.marks = { ...pages.marks, failedWake: { atMs, pauseMs } };
    throw error;
  }
}
