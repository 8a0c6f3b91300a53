/** Turns the errors of calls into values that a test can compare. */
import type { CodedError } from '@quorate/core';
import { expect } from 'vitest';

/** The result, or the code of the error. */
export const outcomeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.catch((error: { code: string }) => error.code);

export const errorOf = (call: Promise<unknown>): Promise<CodedError> =>
  call.then(
    () => expect.unreachable(),
    (error) => error,
  );

export function thrownBy(run: () => void): unknown {
  try {
    run();
  } catch (error) {
    return error;
  }
  return undefined;
}
