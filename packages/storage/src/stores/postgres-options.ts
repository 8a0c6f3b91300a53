/** The options under `storage.postgres`, and their checks. */
import { optionInvalid } from '@quorate/core';
import { checkWhole } from '@quorate/core/internal';
import { checkFile, checkPrefix, checkScratchDirectory, fieldsOf, hidden } from './store-fields.ts';

/** A PostgreSQL database that orders and keeps the log and the snapshots. */
export interface PostgresOptions {
  /**
   * As for the package `pg`, including `sslmode`, and with a host. It may name a pooler in transaction mode. `undefined`
   * is rejected, so a variable of the environment needs no check.
   */
  readonly url: string | undefined;
  /** Holds Quorate's tables, and is created at the first start. Up to 63 letters, digits, `_` and `-`. Default `quorate`. */
  readonly schema?: string;
  /** Instances with the same schema and prefix share their state. Up to 200 letters, digits and `_ . / -`. Default `/app`. */
  readonly prefix?: string;
  /**
   * An existing directory on a disk. Idle durable actors and SQL pages leave the memory for private files in it, which end
   * with the process. With `false` they stay in memory. Default: the system's temporary directory.
   */
  readonly scratchDirectory?: string | false;
  /** The path of a file with the password. It is read for each new connection; a final line break is ignored. */
  readonly passwordFile?: string;
  /**
   * How long an old instance still holds up an upgrade after this one last saw it listed. Set it on a canary, so that it
   * does not upgrade while the old instances are cut off from the database. Default 0.
   */
  readonly upgradeDelayMs?: number;
  /**
   * Where durable actors without `version` are kept. With `log`, every instance loads all of them. With `rows`, each is a
   * row that is read when it is called, so they can outgrow an instance. It is recorded when the prefix is created, and
   * only a backup and a restore can change it. Default `log`.
   */
  readonly actors?: 'log' | 'rows';
  /**
   * With `actors: 'rows'`, how many connections an instance uses while the database reads actors from its disk. At least 2,
   * which an idle instance holds. Default 10.
   */
  readonly connectionsMax?: number;
  /** With `actors: 'rows'`, holds the view of each definition that has a `table`. It belongs to one prefix. Default `quorate_views`. */
  readonly viewSchema?: string;
}

export interface CheckedPostgresOptions extends PostgresOptions {
  readonly url: string;
  readonly schema: string;
  readonly prefix: string;
}

const option = 'storage.postgres';

/** @throws CodedError ERR_OPTION_INVALID */
export function checkPostgresOptions(options: unknown): CheckedPostgresOptions {
  const names = [
    'url',
    'schema',
    'prefix',
    'scratchDirectory',
    'passwordFile',
    'upgradeDelayMs',
    'actors',
    'connectionsMax',
    'viewSchema',
  ] as const;
  const given = typeof options === 'object' && !(options instanceof URL) ? options : { url: options };
  const {
    url,
    schema = 'quorate',
    prefix = '/app',
    scratchDirectory,
    passwordFile,
    upgradeDelayMs,
    actors,
    connectionsMax,
    viewSchema,
  } = fieldsOf(option, given, names);
  if (typeof url !== 'string' || endpointOf(url) === '') {
    const allowed =
      'a string such as postgres://USER@HOST/DATABASE, with special characters in the password percent-encoded';
    throw optionInvalid(option, url === undefined || url === '' ? url : hidden, allowed);
  }
  if (actors !== undefined && actors !== 'log' && actors !== 'rows')
    throw optionInvalid(`${option}.actors`, actors, "'log' or 'rows'");
  return {
    url,
    schema: checkSchema(`${option}.schema`, schema),
    prefix: checkPrefix(option, prefix),
    ...(scratchDirectory !== undefined && {
      scratchDirectory: checkScratchDirectory(option, scratchDirectory),
    }),
    ...(passwordFile !== undefined && { passwordFile: checkFile(`${option}.passwordFile`, passwordFile) }),
    ...(upgradeDelayMs !== undefined && {
      upgradeDelayMs: checkWhole(`${option}.upgradeDelayMs`, upgradeDelayMs, 0),
    }),
    ...(actors === 'rows' && { actors }),
    ...(connectionsMax !== undefined && {
      connectionsMax: checkWhole(`${option}.connectionsMax`, connectionsMax, 2),
    }),
    ...(viewSchema !== undefined && { viewSchema: checkSchema(`${option}.viewSchema`, viewSchema) }),
  };
}

/** The name becomes a part of statements. @throws CodedError ERR_OPTION_INVALID */
export function checkSchema(name: string, schema: unknown): string {
  if (typeof schema === 'string' && /^(?!pg_)[\w-]{1,63}$/.test(schema)) return schema;
  throw optionInvalid(name, schema, '1 to 63 letters, digits, _ and -, not beginning with pg_');
}

export function isPostgresUrl(value: unknown): boolean {
  return typeof value === 'string' && /^postgres(ql)?:\/\//.test(value);
}

/** The host and the database, for messages. It is empty if the URL is invalid, or would let `pg` choose a host. */
export function endpointOf(url: string): string {
  // The URL of a socket has credentials but no host, which only `pg` accepts.
  const isHostless = !URL.canParse(url);
  const text = isHostless ? url.replace('@/', '@none/') : url;
  if (!isPostgresUrl(text) || !URL.canParse(text)) return '';
  const { host, pathname, search, searchParams, hash } = new URL(text);
  // A `/`, `?` or `#` in the password ends the host early, and a part of the password would pass for it.
  const credentials = /(?<=[?&])(user|password)=[^&]*/g;
  if (`${pathname}${search.replace(credentials, '')}${hash}`.includes('@')) return '';
  // Parameters that follow an `&` instead of a `?` would pass for the name of the database.
  if (pathname.includes('=')) return '';
  const place = searchParams.get('host') || (isHostless ? '' : host);
  return place && place + pathname;
}
