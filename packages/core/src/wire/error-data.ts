/** Checks errors that arrive from a peer. */
import type { ErrorData } from '../errors/coded-error.ts';
import { schemaViolation } from './schema.ts';

/** @throws CodedError `ERR_FRAME_INVALID` */
export function readErrorData(value: unknown): ErrorData {
  const path = 'error';
  if (typeof value !== 'object' || value === null) throw schemaViolation(path, 'an error as data', value);
  const { code, message, details, stack, cause, isAppCode } = value as Record<keyof ErrorData, unknown>;
  if (typeof code !== 'string') throw schemaViolation(`${path}.code`, 'a string', code);
  if (typeof message !== 'string') throw schemaViolation(`${path}.message`, 'a string', message);
  if (typeof details !== 'object' || details === null || Array.isArray(details)) {
    throw schemaViolation(`${path}.details`, 'an object', details);
  }
  return {
    code,
    message,
    details: details as ErrorData['details'],
    ...(typeof stack === 'string' ? { stack } : {}),
    ...(cause === undefined ? {} : { cause }),
    ...(isAppCode === true ? { isAppCode } : {}),
  };
}
