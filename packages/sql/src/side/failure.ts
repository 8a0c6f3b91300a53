/** A `SqlError` as a plain value, which can cross threads and links. */
import { CodedError } from '@quorate/core';
import { SqlError } from '../engine/sql-error.ts';

export type Failure = Pick<SqlError, 'code' | 'message'> & Partial<Pick<SqlError, 'details'>>;

export function failureOf({ code, message, details }: SqlError): Failure {
  return { code, message, details };
}

/** With a stack, the node would log it as a fault of the state machine. */
export function errorOf({ code, message, details }: Failure): SqlError {
  return Object.assign(new SqlError(code, message, details), { stack: '' });
}

/** The error that a caller gets. */
export function failed({ code, message, details }: Failure): CodedError {
  return new CodedError('ERR_COMMAND_FAILED', message, { code, ...(details && { details }) });
}
