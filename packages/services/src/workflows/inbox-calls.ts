/** The calls of a run that the inbox makes. Each has an idempotency key, so it goes to the run's actor. */
import type { CodedError } from '@quorate/core';
import type { RunActors } from './run-reader.ts';

export interface InboxCalls {
  readonly actors: RunActors;
  /**
   * @returns the arguments to store, for a `start` with the version of this code unless they name one
   * @throws CodedError ERR_OPTION_INVALID
   */
  checked(method: string, args: unknown[]): unknown[];
  /** Each call gets the form that returns a verdict, because the key keeps that. It is the same for each attempt. */
  forActor(method: string, checked: unknown[], idempotencyKey: string): unknown[];
  /** The verdict of a `start` whose key other code has used with its own version. */
  verdictOfFormerStart(id: string, args: unknown[]): Promise<unknown>;
  /** The error that a direct call would have thrown for this result. */
  refusalOf(id: string, method: string, args: unknown[], result: unknown): CodedError | undefined;
}
