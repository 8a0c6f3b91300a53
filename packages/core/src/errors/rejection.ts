/** The errors with which an app rejects a call on purpose, and how a caller recognizes them. */
import { messageOf, optionInvalid } from './coded-error.ts';

/** A rejection as its receiver sees it. */
export interface Rejected<Details> {
  readonly code: string;
  readonly message: string;
  /** Empty if they could not be carried: from a task, or above 16 KiB from a durable actor or a state machine. */
  readonly details: Partial<Details>;
}

/** The class that {@link defineRejection} returns. */
export interface RejectionType<Details> {
  /** `details` may be omitted if it has no required field. */
  new (
    message: string,
    ...details: Partial<Details> extends Details ? [details?: Details] : [details: Details]
  ): Error & { readonly code: string; readonly details: Details };
  /**
   * Finds this rejection in a caught error, or in the `error` of a reply. It compares only the code, and never throws.
   * @returns undefined for any other value
   */
  from(error: unknown): Rejected<Details> | undefined;
}

/** It is registered, because the app's module may import another copy of the package. */
const rejectionMark = Symbol.for('quorate.rejection');

/**
 * Defines an error that a handler, a state machine or a task throws to reject a call, and that the caller can recognize.
 * @param code 1 to 64 letters, digits, `_` and `-`. It must not begin with `ERR_`, as Quorate's own codes do.
 * @throws `ERR_OPTION_INVALID` for any other code
 * @example
 * ```ts
 * const OverLimit = defineRejection<{ cents: number }>('OVER_LIMIT');
 * const error = new OverLimit('The amount is too high.', { cents: 500 });
 * console.log(OverLimit.from(error)?.details.cents);
 * ```
 */
export function defineRejection<Details extends object = object>(code: string): RejectionType<Details> {
  if (typeof code !== 'string' || !/^(?!ERR_)[\w-]{1,64}$/.test(code))
    throw optionInvalid('code', code, '1 to 64 letters, digits, _ and -, not beginning with ERR_');
  class Rejection extends Error {
    readonly code = code;
    readonly details: Details;

    constructor(message: string, details = {} as Details) {
      super(message);
      this.details = details;
    }

    static from(error: unknown): Rejected<Details> | undefined {
      return findRejection(error, code);
    }
  }
  Object.assign(Rejection.prototype, { name: 'Rejection', [rejectionMark]: true });
  return Rejection as RejectionType<Details>;
}

/**
 * The rejection with the code `INVALID_INPUT`. The caller of a durable actor without `version` gets it when a validator,
 * such as Zod or Valibot, has thrown in the method. Any other code can throw it itself.
 */
export const InvalidInput: RejectionType<{ issues: { path: (string | number)[]; message: string }[] }> =
  defineRejection('INVALID_INPUT');

/** Whether a class of {@link defineRejection} has made this value. Never throws. */
export function isRejection(thrown: unknown): boolean {
  try {
    return rejectionMark in Object(thrown);
  } catch {
    return false;
  }
}

function findRejection<Details>(error: unknown, wanted: string): Rejected<Details> | undefined {
  try {
    const outer = fieldsOf(error);
    const thrown = outer.code === 'ERR_TASK_FAILED' ? fieldsOf(outer.cause) : outer;
    const isWrapped = thrown.code === 'ERR_COMMAND_FAILED' || thrown.code === 'ERR_ACTOR_FAILED';
    const { code, details } = isWrapped ? fieldsOf(thrown.details) : thrown;
    if (code !== wanted) return undefined;
    return { code: wanted, message: messageOf(thrown), details: fieldsOf(details) as Partial<Details> };
  } catch {
    // A getter or a proxy has thrown.
    return undefined;
  }
}

function fieldsOf(value: unknown): Partial<Record<'code' | 'details' | 'cause', unknown>> {
  return typeof value === 'object' && value !== null ? value : {};
}
