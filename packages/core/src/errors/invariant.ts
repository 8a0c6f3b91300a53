/**
 * Invariants are conditions that hold unless our own code has a bug. They are checked in production too. After a
 * violation the state cannot be trusted, so nothing may continue to use it.
 */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/** @throws InvariantError with `message`, which says what should have been true, unless `condition` holds */
export function invariant(condition: boolean, message: string): asserts condition {
  if (condition) return;
  const error = new InvariantError(message);
  // Leaves this function out of the stack, so that its first line shows whose invariant broke.
  Error.captureStackTrace(error, invariant);
  throw error;
}

/** For the default case of a switch, where the compiler reports a missing case. @throws InvariantError always */
export function assertNever(value: never, what: string): never {
  const error = new InvariantError(`${what}: no case for ${JSON.stringify(value)}`);
  Error.captureStackTrace(error, assertNever);
  throw error;
}
