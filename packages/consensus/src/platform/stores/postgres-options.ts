/** The options under `storage.postgres`, and their checks. */
import { optionInvalid } from '@quorate/core';
import {
  checkFile,
  checkInteger,
  checkPrefix,
  checkScratchDirectory,
  fieldsOf,
  hidden,
} from './store-fields.ts';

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
}

export interface CheckedPostgresOptions extends PostgresOptions {
  readonly url: string;
  readonly schema: string;
  readonly prefix: string;
  /** @internal Keeps each actor without `version` in a row of its own. It is recorded when the prefix is created. */
  readonly actors?: 'rows';
  /** @internal With rows, how many connections an instance uses for actors that are not cached. Default 10. */
  readonly connectionsMax?: number;
}

const option = 'storage.postgres';

/** @throws CodedError ERR_OPTION_INVALID */
export function checkPostgresOptions(options: unknown): CheckedPostgresOptions {
  const names = ['url', 'schema', 'prefix', 'scratchDirectory', 'passwordFile', 'upgradeDelayMs'] as const;
  const given = typeof options === 'object' && !(options instanceof URL) ? options : { url: options };
  // Rows lack some features of actors, so no error offers their options.
  const isWithRows = (given as { readonly actors?: unknown } | null)?.actors === 'rows';
  const {
    url,
    schema = 'quorate',
    prefix = '/app',
    scratchDirectory,
    passwordFile,
    upgradeDelayMs,
    actors,
    connectionsMax,
  } = fieldsOf(option, given, isWithRows ? [...names, 'actors', 'connectionsMax'] : names);
  if (typeof url !== 'string' || endpointOf(url) === '') {
    const allowed =
      'a string such as postgres://USER@HOST/DATABASE, with special characters in the password percent-encoded';
    throw optionInvalid(option, url === undefined || url === '' ? url : hidden, allowed);
  }
  return {
    url,
    schema: checkSchema(`${option}.schema`, schema),
    prefix: checkPrefix(option, prefix),
    ...(scratchDirectory !== undefined && {
      scratchDirectory: checkScratchDirectory(option, scratchDirectory),
    }),
    ...(passwordFile !== undefined && { passwordFile: checkFile(`${option}.passwordFile`, passwordFile) }),
    ...(upgradeDelayMs !== undefined && {
      upgradeDelayMs: checkInteger(`${option}.upgradeDelayMs`, upgradeDelayMs, 0),
    }),
    ...(actors === 'rows' && { actors }),
    ...(connectionsMax !== undefined && {
      connectionsMax: checkInteger(`${option}.connectionsMax`, connectionsMax, 2),
    }),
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
