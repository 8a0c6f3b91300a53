/**
 * Turns the errors of PostgreSQL, of a pooler and of `pg` into those that `Store` promises. A first start waits for
 * `ERR_NO_QUORUM`, so that code is only for what time can cure.
 */
import { CodedError, type ErrorCode, messageOf } from '@quorate/core';
import { type Inspection, routineNames, tableNames } from './schema.ts';

/**
 * Each is matched against the SQLSTATE or the code of Node, a space, and the message. Poolers have no codes of their own.
 * The first match counts: a server rejects a connection without TLS with the same SQLSTATE as an unknown user.
 */
const causes: readonly (readonly [RegExp, ErrorCode, advice: string])[] = [
  [
    /pg_hba\.conf.*(no encryption|SSL off)/,
    'ERR_NOT_ALLOWED',
    'if the server requires TLS, add sslmode=verify-full to the URL. Otherwise allow this host in pg_hba.conf',
  ],
  [/pg_hba\.conf/, 'ERR_NOT_ALLOWED', 'allow this host, user and database in pg_hba.conf'],
  [
    /(SSL|TLS)( connection is)? required|connection is insecure/,
    'ERR_NOT_ALLOWED',
    'add sslmode=verify-full to the URL',
  ],
  [/client certificate|alert.*certificate/, 'ERR_NOT_ALLOWED', 'check sslcert and sslkey in the URL'],
  [
    /^28\w{3} |SASL|authentication failed|no such user|user not found/,
    'ERR_NOT_ALLOWED',
    'check the user and the password',
  ],
  [/^3D000 |no such database/, 'ERR_NOT_ALLOWED', 'create the database, or correct the URL'],
  [
    /row-level security/,
    'ERR_NOT_ALLOWED',
    "disable it for Quorate's tables, or add a policy that gives the role all their rows",
  ],
  [
    /^42501 .*\bset_config\b/,
    'ERR_NOT_ALLOWED',
    'grant the role EXECUTE on the function pg_catalog.set_config',
  ],
  [
    /^42501 /,
    'ERR_NOT_ALLOWED',
    'grant the role CONNECT on the database, USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on its tables',
  ],
  [
    /^(42P07|42723) /,
    'ERR_NOT_ALLOWED',
    "if Quorate's schema was restored in part, restore all of it from one dump. Otherwise set storage.postgres.schema to a schema that only Quorate uses",
  ],
  [
    /^25006 |^0A000 .*hot standby/,
    'ERR_NOT_ALLOWED',
    'use the URL of the primary, and not that of a replica',
  ],
  [
    /^(ENOENT|EACCES|EISDIR|ERR_OSSL\w*) (?!connect)|cannot read passwordFile/,
    'ERR_NOT_ALLOWED',
    'check the files that the URL and the options name',
  ],
  [/^ERR_ACCESS_DENIED /, 'ERR_NOT_ALLOWED', 'the process was started with --permission, so add --allow-net'],
  [/not support SSL/, 'ERR_NOT_ALLOWED', 'turn TLS on in the server, or set sslmode=disable in the URL'],
  [
    /certificate/i,
    'ERR_NOT_ALLOWED',
    "check the host in the URL, and set sslrootcert to the file of the server's authority. sslmode=no-verify encrypts without verifying",
  ],
  [
    /unsupported startup parameter/,
    'ERR_NOT_ALLOWED',
    "remove that setting from the URL or PGOPTIONS, or add it to the pooler's ignore_startup_parameters",
  ],
  [/not allowed in statement pooling/, 'ERR_NOT_ALLOWED', 'use a pooler in transaction or session mode'],
  [/^53100 /, 'ERR_DISK_FULL', 'the disk of the database is full'],
  [/^53300 |no more connections/, 'ERR_NO_QUORUM', 'each instance needs one free connection'],
  [/^55P03 /, 'ERR_NO_QUORUM', 'another commit is stuck, perhaps because a synchronous standby is missing'],
  [
    /^(3F000|42P01|42P10) |^42883 .*_1\(/,
    'ERR_NO_QUORUM',
    "a part of Quorate's schema is missing, as it is until a restore has finished",
  ],
  // The server does not understand a setting or a statement, and will not do so later.
  [
    /^(0A000|22023|2D000|42\w{3}|55P02) /,
    'ERR_NOT_ALLOWED',
    'check the settings in the URL and in PGOPTIONS, and that the server is a current PostgreSQL',
  ],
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

/** Like {@link failureOf}, for the statement that creates the schema. */
export function installationFailure(endpoint: string, schema: string, error: unknown): CodedError {
  if ((error as { readonly code?: unknown }).code !== '42501') return failureOf(endpoint, error);
  const what =
    `${messageOf(error)}; this role may not create Quorate's tables. Let another role run the SQL that ` +
    `\`quorate schema ${schema}\` prints, and grant the rights that \`quorate help schema\` lists`;
  return postgresError(endpoint, 'ERR_NOT_ALLOWED', what);
}

/** A dump of tables omits the functions. Advice to use another schema would lead to an empty app. */
export function requireRoutines(endpoint: string, schema: string, { missing }: Inspection): void {
  if (missing.length !== routineNames.length || !routineNames.every((name) => missing.includes(name))) return;
  const what =
    `the schema ${schema} has the tables of Quorate, but lacks its functions. Restore the whole schema from one dump. If ` +
    `the dump has only tables, drop them, run the SQL that \`quorate schema ${schema}\` prints, and restore only their data`;
  throw postgresError(endpoint, 'ERR_FOREIGN_DATA', what);
}

/** Names both cures, because only the operator knows whether the data is meant to come back. */
export function describeMissingParts(schema: string, { missing, rowParts }: Inspection): string {
  const listed = (names: readonly string[]): string => names.map((name) => `"${schema}".${name}`).join(', ');
  const tables = [...tableNames, ...(rowParts?.tables ?? [])].filter((name) => !missing.includes(name));
  const routines = [...routineNames, ...(rowParts?.routines ?? [])].filter((name) => !missing.includes(name));
  // In a shared schema, a table with one of these names may be the app's own.
  const dropTables = tables.length === 0 ? '' : `drop those of ${listed(tables)} that are Quorate's, and `;
  return (
    `the schema ${schema} has functions of Quorate, but lacks ${missing.join(', ')}. If it is being restored, finish ` +
    `the restore. To start again without its data, ${dropTables}run: DROP ROUTINE ${listed(routines)}`
  );
}
