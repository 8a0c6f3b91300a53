/** What an operator sees of the inbox, and can do to it. The health, the command and the console share this. */
import { AppDatabase } from '@quorate/cluster/store/app-database';
import { type Clock, CodedError, optionInvalid } from '@quorate/core';
import type { Row } from '@quorate/storage/stores/postgres/connection';
import { failureOf } from '@quorate/storage/stores/postgres/postgres-failure';
import { type CheckedPostgresOptions, endpointOf } from '@quorate/storage/stores/postgres-options';

export const entryStates = ['waiting', 'doubtful', 'refused'] as const;
export type EntryState = (typeof entryStates)[number];

export interface NamedEntry {
  readonly key: string;
  readonly name: string;
  readonly id: string;
  /** Null for a job. */
  readonly method: string | null;
}

export interface ListedEntry extends NamedEntry {
  readonly state: EntryState;
  readonly sentAtMs: number;
  readonly failures: number;
  readonly error: string | null;
  /** Whether an attempt runs or was interrupted, so that the entry may have counted. */
  readonly isInDoubt: boolean;
}

export interface EntryFilter {
  readonly state?: EntryState | undefined;
  readonly name?: string | undefined;
  /** The last key of the page before. */
  readonly after?: string | undefined;
}

/** The entries for one name. Those that are `failing` or `late` also count as `waiting`. */
export interface EntryCounts extends Readonly<Record<EntryState | 'failing' | 'late', number>> {
  readonly name: string;
  readonly oldestWaitingMs: number;
}

/** A failover can cause a failure or two, which needs no attention. */
export const failuresBeforeReport = 3;

/** The conditions under which an entry needs attention. */
const troubles = {
  refused: "state = 'refused'",
  doubtful: "state = 'doubtful'",
  failing: `state = 'waiting' AND failures >= ${failuresBeforeReport}`,
  late: `state = 'waiting' AND failures < ${failuresBeforeReport} AND sent_at < now() - interval '1 minute'`,
};
export type Trouble = keyof typeof troubles;
export const troubleNames = Object.keys(troubles) as Trouble[];

const listed = `json_build_object('key', key, 'name', name, 'id', id, 'method', method, 'state', state, 'failures', failures,
  'sentAtMs', floor(1000 * extract(epoch FROM sent_at)), 'error', error, 'isInDoubt', in_doubt_since IS NOT NULL)`;
/** The role's default may be serializable, under which a scan would conflict with the app's transactions. */
const plainly = 'SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL synchronous_commit = on;';
/** A scan of a long backlog sends nothing until its end. */
const scanMsMax = 30_000;

export function describeEntry({ name, id, method }: NamedEntry): string {
  const [shownName, shownId, shownMethod] = [name, id, method].map((text) => JSON.stringify(text));
  return method === null
    ? `the job ${shownId} of ${shownName}`
    : `the call ${shownMethod} of ${shownName} ${shownId}`;
}

export class InboxEntries {
  readonly database: AppDatabase;
  readonly #place: CheckedPostgresOptions;
  readonly #table: string;

  constructor(place: CheckedPostgresOptions, clock: Clock, warn: (message: string) => void) {
    this.database = new AppDatabase(place, clock, warn);
    this.#place = place;
    this.#table = `"${place.schema}".entries`;
  }

  async counts(): Promise<EntryCounts[]> {
    const counts = troubleNames.map((name) => `count(*) FILTER (WHERE ${troubles[name]}) AS ${name}`);
    return this.#select(`SELECT to_json(c) FROM (SELECT name, count(*) FILTER (WHERE state = 'waiting') AS waiting, ${counts.join(', ')},
      greatest(0, floor(1000 * extract(epoch FROM now() - min(sent_at) FILTER (WHERE state = 'waiting')))) AS "oldestWaitingMs"
      FROM ${this.#table} GROUP BY name ORDER BY name) c`);
  }

  async exampleOf(trouble: Trouble): Promise<ListedEntry | undefined> {
    const sql = `SELECT ${listed} FROM ${this.#table} WHERE ${troubles[trouble]} LIMIT 1`;
    return (await this.#select<ListedEntry>(sql))[0];
  }

  /** A page in the order of the keys. */
  async list(limit: number, { state, name, after }: EntryFilter = {}): Promise<ListedEntry[]> {
    const conditions = [
      after === undefined ? 'true' : `key > '${checkKey(after)}'`,
      ...Object.entries({ state, name }).flatMap(([column, text]) =>
        text === undefined
          ? []
          : `${column} = convert_from(decode('${Buffer.from(text).toString('hex')}', 'hex'), 'UTF8')`,
      ),
    ];
    return this.#select(
      `SELECT ${listed} FROM ${this.#table} WHERE ${conditions.join(' AND ')} ORDER BY key LIMIT ${limit}`,
    );
  }

  /** False also if there is no inbox, or this role may not read it. */
  async belongsTo(clusterId: string): Promise<boolean> {
    const sql = `SELECT to_json(name) FROM "${this.#place.schema}"._owner`;
    // An error would end the connection, and be logged by the server.
    const exists = `SELECT to_json(has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE'))
      FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = '${this.#place.schema}' AND relname = '_owner'`;
    if ((await this.#select<boolean>(exists))[0] !== true) return false;
    return (await this.#select<string>(sql))[0]?.endsWith(` ${clusterId}`) === true;
  }

  /** Makes an entry due now. One that was doubtful may then count twice. @throws CodedError ERR_NOT_FOUND */
  retry(key: string): Promise<ListedEntry> {
    return this.#change(
      key,
      `UPDATE ${this.#table} SET state = 'waiting', due_at = NULL, round = round + (state = 'refused')::int,
        in_doubt_since = CASE WHEN state = 'waiting' THEN in_doubt_since END,
        sent_at = CASE WHEN state = 'waiting' THEN sent_at ELSE now() END`,
    );
  }

  /** @throws CodedError ERR_NOT_FOUND */
  drop(key: string): Promise<ListedEntry> {
    return this.#change(key, `DELETE FROM ${this.#table}`);
  }

  /** Turns an error of the database into one that names its cause. */
  errorOf(error: unknown): CodedError {
    const { schema, url } = this.#place;
    const { code, message } = Object(error);
    if (code === '42P01' || code === '3F000')
      return new CodedError('ERR_NOT_FOUND', `${endpointOf(url)} has no inbox in the schema ${schema}`, {
        schema,
      });
    if (code === '55000') return new CodedError('ERR_FOREIGN_DATA', message, { schema });
    if (code !== '42501') return failureOf(endpointOf(url), error);
    const line = `the role lacks a right for the inbox ${schema} (${message}). \`quorate help schema\` says how to create and grant it`;
    return new CodedError('ERR_NOT_ALLOWED', line, { schema });
  }

  async #change(key: string, statement: string): Promise<ListedEntry> {
    const sql = `SET LOCAL lock_timeout = '5s'; ${statement} WHERE key = '${checkKey(key)}' RETURNING ${listed}`;
    const [entry] = await this.#select<ListedEntry>(sql);
    if (entry !== undefined) return entry;
    throw new CodedError('ERR_NOT_FOUND', `the inbox has no entry ${key}. It may have been delivered`, {
      key,
    });
  }

  async #select<Item>(sql: string): Promise<Item[]> {
    const rows = await this.database.select(`${plainly} ${sql}`, [], scanMsMax).catch((error: unknown) => {
      throw this.errorOf(error);
    });
    return rows.map(([json]: Row) => JSON.parse(json as string));
  }
}

/** The key becomes a part of statements. */
function checkKey(key: string): string {
  if (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(key)) return key;
  throw optionInvalid('key', key, 'the UUID of an entry');
}
