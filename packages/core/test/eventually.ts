/** Waits in real time. Tests that also run in a simulation need the clock of their platform instead. */
import { vi } from 'vitest';

/** For `expect.poll`. */
export const patiently = { timeout: 60_000 };

/** Repeats `check` until it no longer throws. */
export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, { ...patiently, interval: 50 });
}
