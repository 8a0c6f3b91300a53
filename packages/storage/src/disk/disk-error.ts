/** Turns errors of the operating system into our codes. */
import { CodedError, missingPermission, systemErrorMeaning, systemErrorName } from '@quorate/core';

const fullDisk: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT']);

const notSupported: ReadonlySet<string> = new Set(['EINVAL', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP', 'EPERM']);

/** What the file system lacks when it does not support an operation. */
const neededFor: Readonly<Record<string, string>> = {
  'sync-directory': 'cannot sync a directory, so a loss of power could take whole files',
  lock: 'has no sockets or no symbolic links, by which a directory is locked',
};

function meaningOf(errno: string, operation: string): string | undefined {
  const lack = notSupported.has(errno) ? neededFor[operation] : undefined;
  if (lack === undefined) return systemErrorMeaning(errno);
  return `its file system ${lack}: keep the data on another one`;
}

/**
 * `ERR_DISK_FULL` when there is no space left, and otherwise `ERR_DISK_FAILED`. `details` has `errno` (the system's
 * name), `operation` and `path`.
 */
export function diskError(errno: string, operation: string, path: string, cause?: unknown): CodedError {
  const code = fullDisk.has(errno) ? 'ERR_DISK_FULL' : 'ERR_DISK_FAILED';
  return new CodedError(
    code,
    `${operation} ${path}: ${whyOf(errno, operation, cause)}`,
    { errno, operation, path },
    cause === undefined ? {} : { cause },
  );
}

function whyOf(errno: string, operation: string, cause: unknown): string {
  // The call was never made, so the operating system gave no reason.
  if (errno === 'ECANCELED' && cause instanceof Error) return cause.message;
  const meaning = missingPermission(cause) ?? meaningOf(errno, operation);
  return meaning === undefined ? errno : `${errno}, ${meaning}`;
}

/**
 * The error for a call on a closed file: `ERR_DISK_FAILED` with `EBADF`. The call must not reach the operating system,
 * which may have given the descriptor to another file.
 */
export function fileIsClosed(operation: string, path: string): CodedError {
  const details = { errno: 'EBADF', operation, path };
  return new CodedError('ERR_DISK_FAILED', `${operation} ${path}: the file was closed`, details);
}

/** The operating system's name for a failure; undefined when `error` did not come from a disk. */
export function errnoOf(error: unknown): string | undefined {
  if (!(error instanceof CodedError)) return undefined;
  const { errno } = error.details;
  return typeof errno === 'string' ? errno : undefined;
}

/** Any error of a disk as a coded error. */
export function asDiskError(error: unknown, operation: string, path: string): CodedError {
  if (error instanceof CodedError) return error;
  return diskError(systemErrorName(error) ?? 'UNKNOWN', operation, path, error);
}
