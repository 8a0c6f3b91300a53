/** The database of one replica: runs the app's code in transactions, and keeps the digest and the fault flag. */

import type { PagedHome } from '@quorate/consensus/state/paged';
import type { PageStore } from '@quorate/consensus/state/pages/page-store';
import { Pages } from '@quorate/consensus/state/pages/pages';
import { CodedError, messageOf } from '@quorate/core';
import { asSavepoint, firstKeywordOf, literalsOf } from './engine/allowed.ts';
import { freePagesOf } from './engine/freelist.ts';
import { type Budget, budgets, checksNumberedNames, revisesSql, textBytesMax } from './engine/limits.ts';
import { SqlError } from './engine/sql-error.ts';
import { disconnect, type Terms, Transaction } from './engine/transaction.ts';
import {
  digestWith,
  objectsOf,
  type SqlNamedValues,
  type SqlParameter,
  type SqlResult,
  type SqlRow,
  type SqlValue,
} from './engine/values.ts';
import { numberedName, requireNumbersInOrder, valuesInMachine } from './named-values.ts';

/** The database of a state machine. Each method runs one statement synchronously, and throws a {@link SqlError}. */
export interface Sql {
  run(text: string, ...values: SqlParameter[] | [named: SqlNamedValues]): SqlResult;
  /** Returns the rows as objects. */
  all<Row = SqlRow>(text: string, ...values: SqlParameter[] | [named: SqlNamedValues]): Row[];
  /** Returns the first row as an object. */
  get<Row = SqlRow>(text: string, ...values: SqlParameter[] | [named: SqlNamedValues]): Row | undefined;
}

interface WriteOptions {
  readonly position?: number;
  readonly timeMs?: number;
  readonly budget?: Budget;
}

export class SqlState {
  pages = this.#newPages();
  home: PagedHome = {};
  /** See `Paged.fault`. */
  fault: CodedError | undefined;
  /** See `Paged.schemaFailure`. */
  schemaFailure: unknown;
  /** Set for a `Database`. Its clients check their lists, and send named values as a list in SQLite's order. */
  getsOrderedValues = false;
  readonly sql: Sql = {
    run: (text, ...values) => this.#runFor('run', text, values),
    all: (text, ...values) => objectsOf(this.#runFor('all', text, values)),
    get: <Row>(text: string, ...values: SqlParameter[] | [named: SqlNamedValues]) =>
      objectsOf<Row>(this.#runFor('get', text, values))[0],
  };
  #transaction: Transaction | undefined;
  /** Including the statements that are not committed yet. */
  #digest = 0;
  #queries = 0;

  /** Whatever `run` has written is undone if it throws. */
  write<T>(run: () => T, options: WriteOptions = {}): T {
    const { marks } = this.pages;
    const { position = 0, timeMs = marks.timeMs, budget = budgets.call } = options;
    const result = this.#within(
      { mayWrite: true, budget, timeMs, position, digest: marks.digest, level: marks.level },
      run,
    );
    this.pages.marks = { ...marks, digest: this.#digest, timeMs };
    return result;
  }

  /** Fails as `write` would, also in the commit, but drops the changed pages or leaves them in `trial`. */
  tryWrite(run: () => void, budget: Budget, trial?: PageStore, position = 0): void {
    const { pages } = this;
    const { pageBytes, count, marks } = pages;
    const unchanging = {
      pageBytes,
      count,
      read: (number: number) => pages.read(number),
      write: () => undefined,
    };
    try {
      this.#within({ mayWrite: true, budget, position, ...marks }, run, trial ?? unchanging);
    } finally {
      disconnect(unchanging);
    }
  }

  /** For a read that gives the same result on every replica. */
  read<T>(run: () => T): T {
    return this.#within({ mayWrite: false, budget: budgets.call, position: 0, ...this.pages.marks }, run);
  }

  /** For a read on this replica alone, which sees the present time and new random numbers. */
  query<T>(run: () => T): T {
    const { digest, level, timeMs: lastMs } = this.pages.marks;
    const timeMs = Math.max(lastMs, this.home.wallMs?.() ?? 0);
    return this.#within(
      { mayWrite: false, budget: budgets.call, timeMs, position: --this.#queries, digest, level },
      run,
    );
  }

  async restore(image: AsyncIterable<Uint8Array>): Promise<void> {
    const [former, pages] = [this.pages, this.#newPages()];
    await pages.restore(image, this.home.folder, this.home.scratch);
    this.pages = pages;
    this.schemaFailure = undefined;
    await former.close();
  }

  #newPages(): Pages {
    const pages = new Pages((error) => this.#fail(error));
    pages.findFree = freePagesOf;
    // A fault stops the replica from within a transaction, which has to end first.
    pages.onRelease = () => void Promise.resolve(pages).then(disconnect);
    return pages;
  }

  #within<T>(terms: Terms, run: () => T, store: PageStore = this.pages): T {
    if (this.fault !== undefined) throw this.fault;
    if (this.schemaFailure !== undefined) throw this.schemaFailure;
    const transaction = new Transaction(store, terms);
    this.#transaction = transaction;
    this.#digest = terms.digest;
    try {
      const result = run();
      requireSynchronous(result);
      transaction.commit();
      return result;
    } finally {
      this.#transaction = undefined;
      transaction.end();
      this.#requireNoFault(transaction);
    }
  }

  #requireNoFault({ failure, terms }: Transaction): void {
    if (failure === undefined || failure instanceof SqlError) return;
    // V8 has refused memory or stack. No other replica runs this query, so it can fail alone.
    if (failure instanceof RangeError && terms.position < 0) throw failure;
    throw this.#fail(failure);
  }

  #fail(failure: unknown): CodedError {
    this.fault ??=
      failure instanceof CodedError
        ? failure
        : new CodedError(
            'ERR_DISK_FAILED',
            `SQLite has failed on this node: ${messageOf(failure)}`,
            {},
            { cause: failure },
          );
    this.home.onFault?.(this.fault);
    return this.fault;
  }

  /** The stack of an error begins in the app, because messages and the log name its first line. */
  #runFor(method: keyof Sql, text: string, values: readonly unknown[]): SqlResult {
    try {
      return this.#run(text, values, method === 'get');
    } catch (error) {
      if (error instanceof SqlError) Error.captureStackTrace(error, this.sql[method]);
      throw error;
    }
  }

  #run(text: string, given: readonly unknown[], isGet: boolean): SqlResult {
    const transaction = this.#transaction;
    if (transaction === undefined)
      throw new SqlError(
        'SQLITE_MISUSE',
        'sql can be used only while schema() or a method of the state machine runs',
      );
    if (typeof text !== 'string') throw new SqlError('SQLITE_MISUSE', 'a statement must be a string');
    if (text.length > textBytesMax)
      throw new SqlError(
        'SQLITE_TOOBIG',
        'the statement exceeds the limit of 1 MiB: pass large values as parameters',
      );
    this.home.onStatement?.(text);
    const values: readonly SqlValue[] =
      given[0] === asSavepoint ? asSavepoint : valuesInMachine(text, given, transaction.terms);
    const { mayWrite, level, position } = transaction.terms;
    if (!this.getsOrderedValues && numberedName.test(text) && (position < 0 || checksNumberedNames(level)))
      requireNumbersInOrder(text, given);
    const isRevised = revisesSql(level);
    const needsOneRow = isGet && (isRevised || position < 0);
    if (
      !mayWrite ||
      (isRevised ? /select/i.test(text) && firstKeywordOf(text) === 'select' : /^\s*select/i.test(text))
    )
      return transaction.run(text, values, needsOneRow);
    // A statement that fails is hashed too, because OR FAIL keeps what it has written.
    this.#digest = values.reduce(digestWith, digestWith(this.#digest, isRevised ? literalsOf(text) : text));
    const result = transaction.run(text, values, needsOneRow);
    this.#digest = digestWith(this.#digest, result.changes);
    return result;
  }
}

export function requireSynchronous(result: unknown): void {
  if (!(result instanceof Promise)) return;
  result.catch(() => undefined);
  throw new SqlError(
    'SQLITE_MISUSE',
    'a method of an SQL state machine returned a promise: it must be synchronous',
  );
}
