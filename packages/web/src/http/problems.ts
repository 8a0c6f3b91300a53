/** Errors as problem details (RFC 9457). Only the texts of this folder, of schemas and of listed rejections get out. */
import { STATUS_CODES } from 'node:http';
import { type ErrorCode, hasCode } from '@quorate/core';
import type { Rejection } from './listing.ts';

/** It is thrown, but is no `Error`, because a stack for each refused request would be wasted work. */
export class Problem {
  readonly title: string | undefined;
  readonly status: number;
  readonly code: string;
  readonly detail: string;
  readonly details: object | undefined;
  mayHaveTakenEffect: true | undefined;

  constructor(status: number, code: string, detail: string, details?: object) {
    this.title = STATUS_CODES[status];
    this.status = status;
    this.code = code;
    this.detail = detail;
    this.details = details;
  }

  /** Says that an earlier request with the same key may have taken effect. */
  inDoubt(): this {
    this.mayHaveTakenEffect = true;
    return this;
  }
}

/** The app has built a range that cannot be read. No repetition helps, so a store must not stay `connecting`. */
export class InvalidRange {
  readonly cause: unknown;

  constructor(cause: unknown) {
    this.cause = cause;
  }
}

export const malformed = (detail: string, status = 400) => new Problem(status, 'ERR_VALUE_INVALID', detail);
export const notFound = () => new Problem(404, 'ERR_NOT_FOUND', 'Nothing is here.');
export const otherCaller = () =>
  new Problem(
    412,
    'ERR_NOT_ALLOWED',
    'The user has changed since this call was made. If not, identify has to give each visitor a lasting id.',
  );
export const unavailable = (code: ErrorCode = 'ERR_NO_QUORUM') =>
  new Problem(503, code, 'This request has had no effect. Try again.');

export const resultDropped = () =>
  new Problem(
    504,
    'ERR_OUTCOME_UNKNOWN',
    'It has taken effect, but too many answers are unread. Repeat it with the same key to get its result.',
  ).inDoubt();

const transientCodes = [
  'ERR_NO_QUORUM',
  'ERR_OVERLOADED',
  'ERR_STOPPED',
  'ERR_UPGRADE_PENDING',
  'ERR_DISK_FULL',
] as const;

const isLate = (error: unknown) => hasCode(error, 'ERR_OUTCOME_UNKNOWN') || hasCode(error, 'ERR_ASK_TIMEOUT');

export const isOutage = (error: unknown): boolean => isLate(error) || hasCode(error, 'ERR_NO_QUORUM');

export type Explain = (error: unknown) => Problem;

/** Explains the error of any step, including the app's own functions, which may use the cluster too. */
export function explainerOf(report: (error: unknown) => void): Explain {
  return (error) => {
    if (error instanceof Problem) return error;
    if (error instanceof InvalidRange) {
      report(error.cause);
      return new Problem(400, 'ERR_OPTION_INVALID', 'The range is invalid, or its page is too large.');
    }
    if (isLate(error) || hasCode(error, 'ERR_SESSION_EXPIRED')) return unavailable();
    const cause: unknown = hasCode(error, 'ERR_COMMAND_FAILED') ? Object(error).details : error;
    // A test that repeats a request after its simulation has ended would do so for ever, and block its thread.
    const isFinal = Object(cause).details?.simulation === 'ended';
    const code = isFinal ? undefined : transientCodes.find((code) => hasCode(cause, code));
    if (code === undefined) report(error);
    return code ? unavailable(code) : new Problem(500, 'ERR_COMMAND_FAILED', 'The server has failed.');
  };
}

export function problemOfRejection(error: unknown, rejections: readonly Rejection[]): Problem | undefined {
  const found = rejections.map((rejection) => rejection.from(error)).find(Boolean);
  return found && new Problem(422, found.code, found.message, found.details);
}

/** Some errors say something about the request only if the requested call has thrown them. The others pass unchanged. */
export function problemOfCall(error: unknown): unknown {
  if (isLate(error))
    return new Problem(504, 'ERR_OUTCOME_UNKNOWN', 'It may have taken effect. Repeat it with the same key.');
  if (hasCode(error, 'ERR_NOT_FOUND')) return notFound();
  const { code, details } = hasCode(error, 'ERR_COMMAND_FAILED') ? Object(Object(error).details) : Object();
  // This process has the method, so the one that runs the actors has an earlier release of the app.
  if (code === 'ERR_OPTION_INVALID' && ['method', 'transaction'].includes(details?.option))
    return unavailable('ERR_UPGRADE_PENDING');
  if (!hasCode(error, 'ERR_CONFLICT')) return error;
  // The only conflict of an actor's method is that of its key. Those that `Workflows` reports name no method.
  return Object(error).details?.method === undefined
    ? new Problem(409, 'ERR_CONFLICT', 'The run has ended, or has another input or notice.')
    : new Problem(422, 'ERR_CONFLICT', 'This Idempotency-Key has been used for another call.');
}
