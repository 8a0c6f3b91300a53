/** Brings the view of one table up to date. Each step that fails is a problem in the health, and is repeated ever more slowly. */
import { type Clock, CodedError, hasCode, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { revisionIn } from '@quorate/storage/stores/postgres/installation';
import type { CheckedPostgresOptions } from '@quorate/storage/stores/postgres-options';
import { AppDatabase, requireOwner } from '../app-database.ts';
import { defaultViewSchema, idIndexName, idIndexOf, viewSchemaSql } from './view-schema.ts';

export interface TableViewParts {
  /** That of the definition. */
  readonly name: string;
  readonly postgres: CheckedPostgresOptions;
  /** The id of the data. */
  readonly owner: string;
  readonly clock: Clock;
  warn(line: string): void;
}

/** With earlier routines, a write by code without the table would remove its actor from the view. */
const revisionMin = 5;
const nameBytesMax = 63;
const retryMs = { first: 250, max: 30_000 };
/** The view may have been dropped, as for a restore. */
const checkEveryMs = 60_000;
/** A reader or another instance may hold a lock for a moment, which needs no attention. */
const quietLockFailures = 4;
/** With another default of the role, a transaction would not see what it has waited for. */
const readCommitted = 'SET TRANSACTION ISOLATION LEVEL READ COMMITTED;';
const dayMs = 86_400_000;
const [lockNotAvailable, insufficientPrivilege, undefinedTable] = ['55P03', '42501', '42P01'];

export class TableView {
  /** Whether the routines of the rows can keep a table. */
  hasRoutines = false;
  /** Ends after `close`, and never rejects. */
  indexing: Promise<void> | undefined;
  readonly #parts: TableViewParts;
  readonly #schema: string;
  readonly #closed = new AbortController();
  readonly #connections = new Set<AppDatabase>();
  #isPrepared = false;
  #hasFailedToPrepare = false;
  /** The layout that the view was last made for. */
  #shown = '';
  #failures = 0;
  #dueAtMs = 0;
  #problem: string | undefined;
  #indexProblem: string | undefined;

  /** @throws CodedError ERR_OPTION_INVALID if PostgreSQL would shorten the name */
  constructor(parts: TableViewParts) {
    const { name, postgres } = parts;
    if (Buffer.byteLength(name) > nameBytesMax) {
      const line = `the actors "${name}" have a table, so their name may have at most ${nameBytesMax} bytes`;
      throw new CodedError('ERR_OPTION_INVALID', line, { option: 'name' });
    }
    this.#parts = parts;
    this.#schema = postgres.viewSchema ?? defaultViewSchema;
  }

  get problems(): string[] {
    return [this.#problem, this.#indexProblem].filter((line) => line !== undefined);
  }

  /** Creates the schema, and records its owner. @returns the error if it has tried that now, and has failed */
  async prepare(): Promise<unknown> {
    if (this.#isPrepared) return undefined;
    const { postgres, owner } = this.#parts;
    const schema = this.#schema;
    return this.#attempt(async (database) => {
      const [[revision, mayCreate] = []] = await database.select(
        `SELECT ${revisionIn('prosrc')}, has_schema_privilege(n.oid, 'CREATE')::text
          FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace WHERE nspname = $1 AND proname = 'actor_exchange_1'`,
        [postgres.schema],
      );
      this.hasRoutines = Number(revision) >= revisionMin;
      if (!this.hasRoutines)
        throw new Error(
          'the routines are those of an earlier release. Let their owner run the SQL of `quorate schema`',
        );
      // The routines run as their creator, who needs this right too.
      if (mayCreate === 'true') await database.select(`${readCommitted} ${viewSchemaSql(schema)}`);
      await requireOwner(database, { schema, owner, option: 'storage.postgres.viewSchema' });
      this.#isPrepared = true;
      if (this.#hasFailedToPrepare) this.#problem = undefined;
    });
  }

  /**
   * Does nothing while the view is known to have this layout, or waits for its next attempt.
   * @returns whether the view has it, or a problem says why not
   */
  async show(layout: string): Promise<boolean> {
    const { name, postgres, owner, clock } = this.#parts;
    if (layout !== this.#shown) [this.#shown, this.#dueAtMs, this.#failures] = [layout, 0, 0];
    if (!this.#isPrepared) return true;
    await this.#attempt(async (database) => {
      // One request is one transaction, so a process that freezes holds no lock.
      const values = [postgres.schema, postgres.prefix, owner, name].map(literalOf);
      const [[gone] = []] = await database.select(
        `${readCommitted} SELECT "${this.#schema}".keep_view_1(${values})`,
      );
      this.indexing ??= this.#keepIndex();
      if (gone)
        throw new Error(
          `other objects depend on it, so it keeps the former columns ${gone}, which raise. Drop those objects`,
        );
      this.#failures = 0;
      this.#problem = undefined;
      this.#dueAtMs = clock.nowMs() + checkEveryMs;
    });
    return this.#failures === 0 || this.#problem !== undefined;
  }

  close(): void {
    this.#closed.abort();
    for (const database of this.#connections) database.close();
  }

  async #attempt(work: (database: AppDatabase) => Promise<void>): Promise<unknown> {
    const { name, clock, warn } = this.#parts;
    if (clock.nowMs() < this.#dueAtMs) return undefined;
    const wasPrepared = this.#isPrepared;
    try {
      return await this.#connected(work);
    } catch (error) {
      const { code } = Object(error);
      this.#dueAtMs = clock.nowMs() + backoffMs(this.#failures++);
      if (this.#closed.signal.aborted || (code === lockNotAvailable && this.#failures <= quietLockFailures))
        return undefined;
      // The schema may have been dropped, or adopted by other data.
      this.#isPrepared = false;
      this.#hasFailedToPrepare = !wasPrepared;
      const cause = code === lockNotAvailable ? 'a long transaction reads it' : messageOf(error);
      const advice = [insufficientPrivilege, undefinedTable].includes(code)
        ? '. See `quorate help schema`'
        : '';
      this.#problem = `the view ${this.#schema}.${name} is not as the code declares it (${cause}${advice})`;
      if (!hasCode(error, 'ERR_FOREIGN_DATA')) warn(this.#problem);
      return error;
    }
  }

  /** It is needed rarely, so an idle instance holds no connection for it. */
  async #connected<Result>(work: (database: AppDatabase) => Promise<Result>): Promise<Result> {
    const { postgres, clock, warn } = this.#parts;
    this.#closed.signal.throwIfAborted();
    const database = new AppDatabase(postgres, clock, warn);
    this.#connections.add(database);
    try {
      return await work(database);
    } finally {
      this.#connections.delete(database);
      database.close();
    }
  }

  async #keepIndex(): Promise<void> {
    const { postgres, clock, warn } = this.#parts;
    const { signal } = this.#closed;
    for (let failures = 0; !signal.aborted; failures++) {
      try {
        if (await this.#connected((database) => this.#buildIndex(database))) break;
      } catch (error) {
        // Of two builds that begin together, a deadlock ends one.
        if (!signal.aborted && (failures > 1 || Object(error).code === insufficientPrivilege)) {
          const statement = idIndexOf(`"${postgres.schema}"`, ' CONCURRENTLY');
          this.#indexProblem = `views find an actor by its id only by a scan (${messageOf(error)}). Let the owner of the tables run: ${statement}`;
          warn(this.#indexProblem);
        }
      }
      await pause(clock, backoffMs(failures), signal);
    }
    this.#indexProblem = undefined;
  }

  /** A build waits for all older transactions. One that was interrupted leaves an invalid index. @returns whether it exists */
  async #buildIndex(database: AppDatabase): Promise<boolean> {
    const s = `"${this.#parts.postgres.schema}"`;
    const [[isValid, isBusy] = []] = await database.select(
      `SELECT (SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass('${s}.${idIndexName}'))::text,
        EXISTS (SELECT FROM pg_stat_progress_create_index WHERE datname = current_database()
          AND relid = '${s}.actor_entries'::regclass)::text`,
    );
    if (isValid === 'true' || isBusy === 'true') return isValid === 'true';
    const statement =
      isValid === 'false' ? `REINDEX INDEX CONCURRENTLY ${s}.${idIndexName}` : idIndexOf(s, ' CONCURRENTLY');
    await database.select(statement, [], dayMs);
    return false;
  }
}

function literalOf(text: string): string {
  return `convert_from(decode('${Buffer.from(text).toString('hex')}', 'hex'), 'UTF8')`;
}

function backoffMs(failures: number): number {
  return Math.min(retryMs.first * 2 ** failures, retryMs.max);
}
