/** Calls functions of the app, such as listeners, so that their errors do not interrupt our own code. */
import { systemClock } from './clock.ts';

/**
 * Calls `callback`, if there is one, and never throws. An error is thrown again in a later turn, so it reaches
 * `uncaughtException`. A returned promise is not awaited; a rejection reaches `unhandledRejection`.
 */
export function callApart<Args extends readonly unknown[]>(
  callback: ((...args: Args) => unknown) | undefined,
  ...args: Args
): void {
  try {
    callback?.(...args);
  } catch (error) {
    systemClock.defer(() => {
      throw error;
    });
  }
}
