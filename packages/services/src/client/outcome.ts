/** How a call learns its outcome. On the paths that every call takes, a promise for each layer costs more than the work. */
import { CodedError } from '@quorate/core';
import { rejectWithCaller } from '@quorate/core/internal';
import { isRefusal, type Refusal } from '../format/message.ts';

/** Receives the outcome of an operation, exactly once. Its methods do not throw. */
export interface Receiver<T> {
  resolve(value: T): void;
  reject(error: unknown): void;
}

/** The functions that settle the newest promise. A shared function takes them out, which saves a closure for each. */
let resolveLast: (value: never) => void;
let rejectLast: (error: unknown) => void;

function takeSettling(resolve: (value: never) => void, reject: (error: unknown) => void): void {
  resolveLast = resolve;
  rejectLast = reject;
}

/** A promise, and the receiver that settles it. */
export class Outcome<T> implements Receiver<T> {
  readonly promise: Promise<T>;
  /** Undefined once the rejection has begun. */
  #resolve: ((value: T) => void) | undefined;
  readonly #reject: (error: unknown) => void;

  constructor(Subclass?: new (executor: typeof takeSettling) => Promise<T>) {
    this.promise = Subclass === undefined ? new Promise<T>(takeSettling) : new Subclass(takeSettling);
    this.#resolve = resolveLast as (value: T) => void;
    this.#reject = rejectLast;
  }

  resolve(value: T): void {
    this.#resolve?.(value);
  }

  reject(error: unknown): void {
    if (this.#resolve !== undefined) rejectWithCaller(this.#resolve, this.#reject, error);
    this.#resolve = undefined;
  }
}

export function errorOf({ refused, message, details }: Refusal): CodedError {
  return new CodedError(refused, message, details);
}

/** @throws CodedError with the code of a rejected call */
export function accepted<Result>(result: unknown): Result {
  if (isRefusal(result)) throw errorOf(result);
  return result as Result;
}
