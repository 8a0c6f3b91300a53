/** Turns a refusal of the state machine into the error of its call. */
import { CodedError } from '@quorate/core';
import { isRefusal } from '../message.ts';

export function accepted<Result>(result: unknown): Result {
  if (isRefusal(result)) throw new CodedError(result.refused, result.message, result.details);
  return result as Result;
}
