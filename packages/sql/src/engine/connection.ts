/** One SQLite connection to a `PageStore`: prepares statements, binds their values and reads their rows. */

import { type PageStore, reservedBytes } from '@quorate/consensus/state/pages/page-store';
import { invariant } from '@quorate/core';
import {
  allowedKeywordOf,
  asSavepoint,
  dataKeywords,
  meansOn,
  modules,
  pragmaOf,
  refusalOfFunction,
  withoutLeadingComments,
} from './allowed.ts';
import { type Engine, noRowid } from './engine.ts';
import {
  budgets,
  costs,
  erasesDeletedRows,
  limitExceeded,
  resultBytesMax,
  revisesSql,
  schemaBytesMax,
  valueBytesMax,
} from './limits.ts';
import { codeNameOf, SqlError } from './sql-error.ts';
import { bytesOfRow, Cast, narrowed, type SqlResult, type SqlValue, type StoredValue } from './values.ts';

const [ok, hasRow, isDone] = [0, 100, 101];
const [integer, real, text, blob] = [1, 2, 3, 4];
const [readWriteCreate, lengthLimit, reserveControl] = [6, 0, 38];
const switches = { foreignKeys: 1002, stablePlans: 1007, defensive: 1010 } as const;
/** Without spilling, changed pages stay in SQLite's memory until the commit. */
const settings = 'journal_mode=memory synchronous=off temp_store=memory cache_spill=off cache_size=-8192';
const [deterministicUtf8, innocuousUtf8] = [0x801, 0x200001];
const cachedMax = 128;
/** A message can quote a whole value, and the errors of an entry stay in memory until it ends. */
const messageBytesMax = 1_000;
/** To keep more virtual tables connected would save too much of the work that a new connection has to do. */
const connectedTablesMax = 100;
/** The stack of the shared engine allows no deeper nesting of views. */
const viewDepthMax = 64;
/** Offsets in the struct `Fts5Global` of fts5_main.c. */
const fts5Fields = { db: 24, iNextId: 32 } as const;

interface Prepared {
  readonly pointer: number;
  readonly keyword: string | undefined;
  readonly writes: boolean;
  readonly parameters: number;
  readonly columns: readonly string[];
  /** What it took to prepare. Each call pays that once, so that the cache cannot hide an expensive statement. */
  readonly work: number;
  paidInCall: number;
}

export class Connection {
  readonly engine: Engine;
  readonly #store: PageStore;
  readonly #db: number;
  readonly #cached = new Map<string, Prepared>();
  readonly #own = new Map<string, Prepared>();
  readonly #hasVirtualTables: boolean;
  readonly #views: number;
  readonly #cursorCounterAt: number;
  #level: number | undefined;
  #isRevised = false;
  #surcharge = 0;
  #calls = 0;
  #checksForeignKeys = true;
  #isSpent = false;

  /** @param isExclusive false if the pages can change between its transactions */
  constructor(engine: Engine, store: PageStore, isExclusive = true) {
    const { c, out, pointers } = engine;
    this.engine = engine;
    this.#store = store;
    engine.store = store;
    c.sqlite3_open_v2(pointers.name, out, readWriteCreate, pointers.name);
    this.#db = engine.heap.readInt32LE(out);
    engine.connected();
    if (store.count === 0) {
      this.#control(`pragma page_size=${store.pageBytes}`);
      engine.heap.writeInt32LE(reservedBytes, out);
      c.sqlite3_file_control(this.#db, 0, reserveControl, out);
    }
    if (isExclusive) this.#control('pragma locking_mode=exclusive');
    for (const setting of settings.split(' ')) this.#control(`pragma ${setting}`);
    if (store.count === 0) this.#control('pragma user_version=0');
    this.#cursorCounterAt = this.#findCursorCounter();
    this.#restrict();
    const countOf = (type: string): number =>
      Number(this.#control(`select count(*) from sqlite_schema where type = '${type}' and rootpage = 0`));
    const virtualTables = countOf('table');
    this.#hasVirtualTables = virtualTables > 0;
    this.#isSpent = virtualTables > connectedTablesMax;
    this.#views = countOf('view');
    this.#forget(this.#own);
  }

  /** Whether it may behave differently from a new connection, so that it has to be closed after this call. */
  get isSpent(): boolean {
    return this.#isSpent;
  }

  get isInTransaction(): boolean {
    return this.engine.c.sqlite3_get_autocommit(this.#db) === 0;
  }

  /** To be called before the budget of a call is set. The level of a database never falls. */
  followLevel(level: number | undefined): void {
    if (level === this.#level) return;
    this.#level = level;
    if (!this.#isRevised && revisesSql(level)) this.#revise();
    if (!erasesDeletedRows(level)) return;
    this.engine.store = this.#store;
    this.engine.allow(budgets.ample);
    // With `on`, every freed page would count as changed, so a large DELETE or DROP would exceed the memory limit.
    this.#control('pragma secure_delete=fast');
  }

  #revise(): void {
    const { c, pointers } = this.engine;
    this.#isRevised = true;
    this.engine.allow(budgets.ample);
    this.#forget(this.#cached);
    // SQLite then prepares a statement again for each value that its plan depends on, so the cache still decides nothing.
    c.sqlite3__wasm_db_config_ip(this.#db, switches.stablePlans, 0, 0);
    const name = this.engine.textIn('last_insert_rowid');
    c.sqlite3_create_function(this.#db, name, 0, innocuousUtf8, this.#db, pointers.lastId, 0, 0);
    c.sqlite3_free(name);
  }

  /** @param isFirstAttempt see `Transaction` */
  beginCall(mayWrite: boolean, isFirstAttempt: boolean): void {
    // SQLite caches the columns of views. Without them, it expands a view again for each view that is built on it.
    this.#surcharge = isFirstAttempt ? Math.min(this.#views, viewDepthMax) >> 2 : 0;
    this.#calls += 1;
    this.engine.store = this.#store;
    this.engine.c.sqlite3_set_last_insert_rowid(this.#db, this.#isRevised ? noRowid : 0n);
    if (mayWrite) this.#control('begin');
  }

  /** @throws SqlError */
  commit(): void {
    if (!this.#checksForeignKeys) {
      const line =
        'foreign keys can be off only within one command or batch: end it with PRAGMA foreign_keys = ON';
      throw new SqlError('SQLITE_MISUSE', line);
    }
    const schemaBytes =
      this.#isSpent && this.#control('select total(octet_length(sql) + 100) from sqlite_schema');
    if (Number(schemaBytes) > schemaBytesMax) throw limitExceeded('schema');
    this.#control('commit');
  }

  rollBack(): void {
    // A virtual table may remember settings that were rolled back.
    this.#isSpent ||= this.#hasVirtualTables;
    if (this.isInTransaction) this.#control('rollback');
  }

  /** @throws SqlError */
  run(source: string, values: readonly SqlValue[], mayWrite: boolean, needsOneRow = false): SqlResult {
    if (values === asSavepoint) return this.#runSavepoint(source);
    const { engine } = this;
    const { c } = engine;
    engine.workLeft -= costs.statement + costs.byte * (source.length + bytesOfRow(values));
    // This makes SQLite ask for the seed again.
    c.sqlite3_randomness(0, 0);
    engine.seen.randomness = false;
    engine.heap.writeBigInt64LE(0n, this.#cursorCounterAt);
    const statement = this.#statementFor(source);
    const { pointer, keyword = '', writes, columns } = statement;
    engine.seen.view = false;
    const isData = dataKeywords.has(keyword);
    const changesBefore = writes ? c.sqlite3_total_changes(this.#db) : 0;
    const rows: SqlValue[][] = [];
    try {
      this.#bindAll(statement, values, mayWrite);
      for (let total = 0; this.#check(c.sqlite3_step(pointer)) === hasRow; ) {
        const row = this.#row(pointer, columns);
        const bytes = bytesOfRow(row);
        engine.workLeft -= costs.value * row.length + costs.byte * bytes;
        total += bytes;
        if (total > resultBytesMax) throw limitExceeded('result');
        rows.push(row);
        if (needsOneRow && !writes) break;
      }
    } catch (error) {
      // After any other error, the engine must not be called again.
      if (error instanceof SqlError) this.#release(pointer, isData);
      this.#isSpent ||= this.#hasVirtualTables;
      throw error;
    } finally {
      // A virtual table prepares statements of its own, and a view keeps the random names that it gets in them.
      this.#isSpent ||= engine.seen.view && engine.seen.randomness;
    }
    this.#release(pointer, isData);
    if (keyword === 'pragma') this.#switchForeignKeys(source);
    const hasChanged = writes && isData && c.sqlite3_total_changes(this.#db) !== changesBefore;
    const changes = hasChanged ? c.sqlite3_changes(this.#db) : 0;
    const lastId = writes ? c.sqlite3_last_insert_rowid(this.#db) : 0n;
    return {
      columns: [...columns],
      rows,
      changes,
      lastId: !writes || (this.#isRevised && lastId === noRowid) ? 0 : narrowed(lastId),
    };
  }

  /** Begins the last statement of a connection that has its engine to itself. @throws SqlError, also from `next` */
  openRead(
    source: string,
    values: readonly SqlValue[],
  ): { columns: string[]; next(): SqlValue[] | undefined } {
    const { c } = this.engine;
    c.sqlite3_randomness(0, 0);
    const statement = this.#statementFor(source);
    const { pointer, columns } = statement;
    this.#bindAll(statement, values, false);
    const next = () =>
      this.#check(c.sqlite3_step(pointer)) === hasRow ? this.#row(pointer, columns) : undefined;
    return { columns: [...columns], next };
  }

  /** Reads without restrictions, for a connection that has its engine to itself. @throws SqlError */
  *scan(source: string, values: readonly SqlValue[]): Generator<StoredValue[]> {
    const { pointer, columns } = this.#prepare(source, undefined);
    for (const [at, value] of values.entries()) this.#check(this.#bind(pointer, at + 1, value));
    while (this.#check(this.engine.c.sqlite3_step(pointer)) === hasRow)
      yield columns.map((_, at) => this.#storedColumn(pointer, at));
    this.engine.c.sqlite3_finalize(pointer);
  }

  close(): void {
    this.#forget(this.#cached);
    this.#forget(this.#own);
    this.engine.c.sqlite3_close_v2(this.#db);
  }

  /**
   * FTS5 numbers the cursors of a connection, and a hidden column shows the number. The authorizer is not told of every
   * read of that column, so each statement begins the count again.
   */
  #findCursorCounter(): number {
    const { c, out, pointers } = this.engine;
    const { pointer } = this.#prepare('select fts5(?)', undefined);
    c.sqlite3_bind_pointer(pointer, 1, out, pointers.fts5Type, 0);
    c.sqlite3_step(pointer);
    this.#check(c.sqlite3_finalize(pointer));
    const { heap } = this.engine;
    const at = heap.readInt32LE(out);
    invariant(heap.readInt32LE(at + fts5Fields.db) === this.#db, 'Fts5Global has the known layout');
    return at + fts5Fields.iNextId;
  }

  #restrict(): void {
    const { engine } = this;
    const { c, pointers } = engine;
    // The authorizer is not asked about the expressions that ALTER TABLE adds, so the functions themselves are replaced.
    const refuse = (name: number, count: number): number =>
      c.sqlite3_create_function(this.#db, name, count, deterministicUtf8, name, pointers.refuse, 0, 0);
    for (const known of engine.refusedFunctions) refuse(...known);
    if (engine.refusedFunctions.length === 0)
      for (const [name, count] of [...this.scan('select name, narg from pragma_function_list', [])]) {
        if (refusalOfFunction(String(name)) === undefined) continue;
        const found: [number, number] = [engine.textIn(String(name)), Math.max(-1, Number(count))];
        engine.refusedFunctions.push(found);
        refuse(...found);
      }
    c.sqlite3_set_authorizer(this.#db, pointers.authorize, 0);
    c.sqlite3_limit(this.#db, lengthLimit, valueBytesMax);
    for (const one of Object.values(switches)) c.sqlite3__wasm_db_config_ip(this.#db, one, 1, 0);
    const kept = [...modules].map((name) => engine.textIn(name));
    const list = engine.wordsIn([...kept, 0]);
    c.sqlite3_drop_modules(this.#db, list);
    for (const at of [...kept, list]) c.sqlite3_free(at);
  }

  /** SQLite ignores this pragma in a transaction, so a migration that rebuilds a table would delete its children. */
  #switchForeignKeys(source: string): void {
    const { name, value } = pragmaOf(source);
    if (name !== 'foreign_keys' || value === undefined) return;
    this.#checksForeignKeys = meansOn(value);
    this.engine.c.sqlite3__wasm_db_config_ip(
      this.#db,
      switches.foreignKeys,
      Number(this.#checksForeignKeys),
      0,
    );
  }

  #runSavepoint(source: string): SqlResult {
    const { pointer } = this.#prepare(source, 'savepoint');
    this.#isSpent ||= this.#hasVirtualTables;
    this.engine.c.sqlite3_step(pointer);
    this.#check(this.engine.c.sqlite3_finalize(pointer));
    // A change of the schema may have been undone.
    if (this.#isSpent) this.#forget(this.#cached);
    return { columns: [], rows: [], changes: 0, lastId: 0 };
  }

  /** Runs a statement of our own, and returns its first value. */
  #control(source: string): SqlValue {
    const { c } = this.engine;
    if (!this.#own.has(source)) this.#own.set(source, this.#prepare(source, undefined));
    const { pointer } = this.#own.get(source) as Prepared;
    this.#authorizeAs(undefined);
    const value = c.sqlite3_step(pointer) === hasRow ? this.#column(pointer, 0) : null;
    this.#check(c.sqlite3_reset(pointer));
    return value;
  }

  #statementFor(source: string): Prepared {
    let statement = this.#cached.get(source);
    if (statement === undefined) {
      const keyword = allowedKeywordOf(source);
      this.#isSpent ||= !dataKeywords.has(keyword);
      if (this.#cached.size >= cachedMax) this.#evict();
      statement = this.#prepare(source, keyword);
      this.#cached.set(source, statement);
    }
    if (statement.paidInCall !== this.#calls) this.engine.workLeft -= statement.work;
    statement.paidInCall = this.#calls;
    this.#authorizeAs(statement.keyword);
    return statement;
  }

  /** Statements of earlier calls go first, so that they do not decide what this call has to prepare twice. */
  #evict(): void {
    const [source, { pointer, paidInCall }] = [...this.#cached].reduce((oldest, one) =>
      one[1].paidInCall < oldest[1].paidInCall ? one : oldest,
    );
    this.engine.c.sqlite3_finalize(pointer);
    this.#cached.delete(source);
    if (paidInCall === this.#calls) this.#forget(this.#cached);
  }

  #forget(statements: Map<string, Prepared>): void {
    for (const { pointer } of statements.values()) this.engine.c.sqlite3_finalize(pointer);
    statements.clear();
  }

  #release(pointer: number, isData: boolean): void {
    this.engine.c.sqlite3_reset(pointer);
    this.engine.c.sqlite3_clear_bindings(pointer);
    if (!isData) this.#forget(this.#cached);
  }

  #authorizeAs(keyword: string | undefined): void {
    this.engine.keyword = keyword;
    this.engine.refusal = undefined;
  }

  #prepare(source: string, keyword: string | undefined): Prepared {
    const { engine } = this;
    const { c, out, workLeft } = engine;
    if (source.includes('\0')) throw new SqlError('SQLITE_MISUSE', 'the statement contains a NUL character');
    this.#authorizeAs(keyword);
    const at = engine.textIn(source);
    const code = c.sqlite3_prepare_v2(this.#db, at, -1, out, out + 4);
    // SQLite appends a random number to the sixth column of the same name, which no later call may find in a cache.
    this.#isSpent ||= keyword !== undefined && engine.seen.randomness;
    engine.workLeft -= this.#surcharge * (workLeft - engine.workLeft);
    const pointer = engine.heap.readInt32LE(out);
    const rest = code === ok ? engine.textAt(engine.heap.readInt32LE(out + 4)) : '';
    c.sqlite3_free(at);
    this.#check(code);
    if (withoutLeadingComments(rest) !== '') {
      c.sqlite3_finalize(pointer);
      throw new SqlError('SQLITE_MISUSE', 'the text holds more than one statement: pass each one separately');
    }
    const length = c.sqlite3_column_count(pointer);
    return {
      pointer,
      keyword,
      writes: keyword !== 'explain' && c.sqlite3_stmt_readonly(pointer) === 0,
      parameters: c.sqlite3_bind_parameter_count(pointer),
      columns: Array.from({ length }, (_, place) => engine.textAt(c.sqlite3_column_name(pointer, place))),
      work: workLeft - engine.workLeft,
      paidInCall: this.#calls,
    };
  }

  #bindAll({ pointer, writes, parameters }: Prepared, values: readonly SqlValue[], mayWrite: boolean): void {
    if (writes && !mayWrite)
      throw new SqlError(
        'SQLITE_READONLY',
        'a query cannot change the database: send the statement as a command',
      );
    if (values.length !== parameters)
      throw new SqlError(
        'SQLITE_RANGE',
        `the statement takes ${parameters} values, but got ${values.length}`,
      );
    for (let at = 0; at < parameters; at++) this.#check(this.#bind(pointer, at + 1, values[at] ?? null));
  }

  #bind(statement: number, place: number, value: SqlValue): number {
    const { engine } = this;
    const { c } = engine;
    if (value === null) return c.sqlite3_bind_null(statement, place);
    if (typeof value === 'bigint') return c.sqlite3_bind_int64(statement, place, value);
    if (typeof value === 'number') {
      if (Number.isSafeInteger(value)) return c.sqlite3_bind_int64(statement, place, BigInt(value));
      return c.sqlite3_bind_double(statement, place, value);
    }
    const bytes = Buffer.byteLength(value);
    const at = c.sqlite3_malloc(bytes + 1);
    if (typeof value === 'string') engine.heap.write(value, at, bytes);
    else engine.heap.set(value, at);
    const bind = typeof value === 'string' ? c.sqlite3_bind_text : c.sqlite3_bind_blob;
    return bind(statement, place, at, bytes, engine.pointers.free);
  }

  /** SQLite shares a value between the columns that repeat it, so its memory limit does not bound the copies. */
  #row(statement: number, columns: readonly string[]): SqlValue[] {
    let length = 0;
    return columns.map((_, at) => {
      const value = this.#column(statement, at);
      if (typeof value === 'string' || value instanceof Uint8Array) length += value.length;
      if (length > resultBytesMax) throw limitExceeded('result');
      return value;
    });
  }

  #storedColumn(statement: number, place: number): StoredValue {
    const type = this.engine.c.sqlite3_column_type(statement, place);
    const value = this.#column(statement, place, type);
    if (typeof value === 'string' && value.includes('\ufffd'))
      return new Cast(this.#column(statement, place, blob), 'text');
    return type === real && Number.isInteger(value) ? new Cast(value, 'real') : value;
  }

  #column(
    statement: number,
    place: number,
    type = this.engine.c.sqlite3_column_type(statement, place),
  ): SqlValue {
    const { engine } = this;
    const { c } = engine;
    if (type === integer) return narrowed(c.sqlite3_column_int64(statement, place));
    if (type === real) return c.sqlite3_column_double(statement, place);
    if (type !== text && type !== blob) return null;
    const at = c.sqlite3_column_blob(statement, place);
    const end = at + c.sqlite3_column_bytes(statement, place);
    return type === text
      ? engine.heap.toString('utf8', at, end)
      : new Uint8Array(engine.heap.subarray(at, end));
  }

  #check(code: number): number {
    if (code === ok || code === hasRow || code === isDone) return code;
    const { c, refusal } = this.engine;
    if (refusal !== undefined) throw new SqlError('SQLITE_AUTH', refusal);
    const name = codeNameOf(c.sqlite3_extended_errcode(this.#db));
    const limit =
      name === 'SQLITE_TOOBIG' ? `: a value or row has a limit of ${valueBytesMax / 2 ** 20} MiB` : '';
    throw new SqlError(name, this.engine.textAt(c.sqlite3_errmsg(this.#db), messageBytesMax) + limit);
  }
}
