/** A connection of Kysely. It lasts for one statement, for `connection()`, for a transaction, or for a run of migrations. */
import { whenAborted } from '@quorate/core/internal';
import {
  type Database,
  requireNoSetting,
  type SqlCallOptions,
  withoutLimits,
  writersOf,
} from '../database.ts';
import { firstKeywordOf, mayOnlyRead } from '../engine/allowed.ts';
import {
  objectsOf,
  quotedName,
  type SqlParameter,
  type SqlResult,
  type SqlStatement,
} from '../engine/values.ts';
import { CopyWatch } from '../migrations/copy-watch.ts';
import { limitsWithChecks, withoutForeignKeys } from '../migrations/losses.ts';
import { type Check, runCheck, StepwiseGuard } from '../migrations/stepwise-guard.ts';
import { finishAndDropNotes, loadNotes, storeNotes } from '../migrations/stored-notes.ts';
import { rowsOf } from '../side/long-reads.ts';
import type { OpenTransaction } from '../transactions/open-transaction.ts';

/** Kysely begins a run of migrations by reading its table of records, and ends each migration by writing to it. */
const readOfRecords = /^select "name", "timestamp" from (\S+)/;
const writeOfRecord = /^(?:insert into|delete from) (\S+)/;

type Query = { readonly sql: string; readonly parameters: readonly unknown[] };
/** Kysely passes these from 0.29 on. */
type QueryOptions = { readonly signal?: AbortSignal | undefined };

const nothing: SqlResult = { columns: [], rows: [], changes: 0, lastId: 0 };

type Control = 'begin' | 'commit' | 'rollback';

/** The queries of the driver itself. They pass through `executeQuery`, because Kysely logs nothing else. */
const controls = new WeakMap<object, Control>();

/** Returns a method of the driver. */
export function sending(verb: Control | 'savepoint' | 'rollback to' | 'release') {
  return async (connection?: object, name?: unknown): Promise<void> => {
    const sql = typeof name === 'string' ? `${verb} ${quotedName(name)}` : verb;
    const query = {
      sql,
      parameters: [],
      query: { kind: 'RawNode', sqlFragments: [sql], parameters: [] },
      queryId: { queryId: verb },
    };
    if (sql === verb) controls.set(query, verb as Control);
    await (connection as ReturnType<typeof kyselyConnection>).executeQuery(query);
  };
}

export function kyselyConnection(database: Database, options: SqlCallOptions | undefined) {
  /** Only a connection that migrates or runs a pragma has one. */
  let guard: StepwiseGuard | undefined;
  let copies: CopyWatch | undefined;
  let records: string | undefined;
  let [statements, lastText] = [0, ''];
  let transaction: OpenTransaction | undefined;
  let ended: OpenTransaction | undefined;
  /** Ends the latest query that has a signal. */
  let cancellation: AbortController | undefined;

  const send = (text: string, values: SqlParameter[], callOptions: SqlCallOptions | undefined) =>
    transaction?.run(text, values) ?? database.execute(text, values, callOptions);
  // Only a command can have the raised limits of the migration.
  const run = <T>(check: Check<T>): Promise<T> =>
    runCheck(
      check,
      ([text, ...values]) =>
        transaction?.run(text, values) ??
        database.run(text, values, { ...options, limits: limitsWithChecks(options?.limits) }),
    );

  async function sendAll(batch: readonly SqlStatement[]): Promise<SqlResult[]> {
    if (transaction === undefined) return database.batch(batch, options);
    const results: SqlResult[] = [];
    for (const [text, ...values] of batch) results.push(await transaction.run(text, values));
    return results;
  }

  async function execute(text: string, values: SqlParameter[], callOptions = options): Promise<SqlResult> {
    const keyword = firstKeywordOf(text);
    if (statements === 1) records = readOfRecords.exec(text)?.[1];
    if (keyword === 'pragma' || records !== undefined) guard ??= new StepwiseGuard();
    if (guard === undefined) return send(text, values, callOptions);
    if (records !== undefined && statements === 1) {
      copies = new CopyWatch();
      await run(loadNotes(guard.notes));
    }
    if (records !== undefined && writeOfRecord.exec(text)?.[1] === records) {
      await run(finishAndDropNotes(guard));
      guard = new StepwiseGuard();
    }
    await run(guard.before(text));
    await run(guard.warnBefore(text));
    const { settings, notes } = guard;
    const statement: SqlStatement = [text, ...values];
    const batch = settings.foreign_keys ? [statement] : withoutForeignKeys(statement);
    if (settings.legacy_alter_table) batch.unshift(['pragma legacy_alter_table = on']);
    if (copies !== undefined) batch.unshift(...(await run(copies.before(text))), ...storeNotes(notes));
    for (const sequence of notes.sequences)
      batch.push(['update sqlite_sequence set seq = ?2 where lower(name) = ?1 and seq < ?2', ...sequence]);
    if (batch.length === 1 || keyword === 'select') return send(text, values, callOptions);
    return (await sendAll(batch))[batch.indexOf(statement)] as SqlResult;
  }

  /** The options of a call that ends at the dialect's signal, at this one, and at `cancelQuery`. */
  function following(signal: AbortSignal | undefined) {
    const own = new AbortController();
    const stops = [options?.signal, signal].map(
      (one) => one && whenAborted(one, () => own.abort(one.reason)),
    );
    cancellation = own;
    return {
      options: { ...options, signal: own.signal },
      [Symbol.dispose]() {
        for (const stop of stops) stop?.();
      },
    };
  }

  /** Kysely's default is to let an aborted query continue, which nobody can observe of a read. */
  async function executeAbortable(
    text: string,
    values: SqlParameter[],
    signal: AbortSignal,
  ): Promise<SqlResult> {
    const isRead = mayOnlyRead(text);
    using call = following(isRead ? signal : undefined);
    return await execute(text, values, call.options).catch((error: unknown) => {
      // Kysely has already rejected the query, and would print this error to the console.
      if (isRead && signal.aborted) return nothing;
      throw error;
    });
  }

  return {
    /** A statement of a transaction ends only with that transaction. */
    async cancelQuery(): Promise<void> {
      cancellation?.abort();
      await transaction?.rollback();
    },
    async executeQuery<Row>(query: Query, { signal }: QueryOptions = {}) {
      const control = controls.get(query);
      if (control === 'begin') transaction = await writersOf(database).beginAroundCaller(options);
      else if (control !== undefined) {
        // After a failed commit it stays until the rollback, so that a retry cannot report success.
        await transaction?.[control]();
        [ended, transaction] = [transaction, undefined];
      }
      statements += 1;
      lastText = query.sql;
      const values = query.parameters as SqlParameter[];
      const result = control
        ? nothing
        : await (signal ? executeAbortable(query.sql, values, signal) : execute(query.sql, values));
      return {
        rows: objectsOf<Row>(result),
        numAffectedRows: BigInt(result.changes),
        insertId: BigInt(result.lastId),
      };
    },
    async *streamQuery<Row>(query: Query, _chunkSize?: number, { signal }: QueryOptions = {}) {
      const values = query.parameters as SqlParameter[];
      using call = following(signal);
      const rows = transaction
        ? rowsOf<Row>(transaction.stream(query.sql, values))
        : database.stream<Row>(query.sql, values, withoutLimits(call.options));
      try {
        for await (const row of rows) yield { rows: [row] };
      } catch (error) {
        if (signal?.aborted !== true) throw error;
      }
    },
    release(): void {
      // Older releases of Kysely let a transaction send late statements, which must not commit by themselves.
      transaction ??= ended;
      // A setting that was the only statement of its connection has had no effect.
      if (statements === 1) requireNoSetting(lastText);
    },
  };
}
