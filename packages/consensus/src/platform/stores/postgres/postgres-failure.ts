/** Turns the errors of PostgreSQL, of a pooler and of `pg` into those that `Store` promises. */
import { CodedError, type ErrorCode, messageOf } from '@quorate/core';

/** Each is matched against the SQLSTATE or the code of Node, a space, and the message. Poolers have no codes of their own. */
const causes: readonly (readonly [RegExp, ErrorCode, advice: string])[] = [
  [/^28\w{3} |SASL|authentication failed/, 'ERR_NOT_ALLOWED', 'check the user and the password'],
  [/^3D000 |no such database/, 'ERR_NOT_ALLOWED', 'create the database, or correct the URL'],
  [
    /^42501 /,
    'ERR_NOT_ALLOWED',
    'the role has to own the schema, or may create it, or may read and change its rows',
  ],
  [/^(42P07|42723) /, 'ERR_NOT_ALLOWED', 'set storage.postgres.schema to a schema that only Quorate uses'],
  [
    /^25006 |^0A000 .*hot standby/,
    'ERR_NOT_ALLOWED',
    'use the URL of the primary, and not that of a replica',
  ],
  [/certificate|not support SSL/i, 'ERR_NOT_ALLOWED', 'check sslmode and sslrootcert in the URL'],
  [
    /^(ENOENT|EACCES|EISDIR) (?!connect)|cannot read passwordFile/,
    'ERR_NOT_ALLOWED',
    'check the files that the URL and the options name',
  ],
  [/^53100 /, 'ERR_DISK_FULL', 'the disk of the database is full'],
  [/^53300 |no more connections/, 'ERR_NO_QUORUM', 'each instance needs one free connection'],
  [/^55P03 /, 'ERR_NO_QUORUM', 'another commit is stuck, perhaps because a synchronous standby is missing'],
];

export function postgresError(endpoint: string, code: ErrorCode, what: string): CodedError {
  return new CodedError(code, `PostgreSQL at ${endpoint}: ${what}`, { endpoint });
}

/** The result has no `cause`, whose fields could hold the URL or data. */
export function failureOf(endpoint: string, error: unknown): CodedError {
  if (error instanceof CodedError) return error;
  const { code } = error as { readonly code?: unknown };
  // The error for a host with several addresses has only a code.
  const message = messageOf(error) || String(code);
  const cause = causes.find(([pattern]) => pattern.test(`${code} ${message}`));
  return postgresError(endpoint, cause?.[1] ?? 'ERR_NO_QUORUM', cause ? `${message}; ${cause[2]}` : message);
}
