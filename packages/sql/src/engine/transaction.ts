/**
 * The statements of one command or query, within limits that are exact.
 *
 * What a statement costs depends on the caches, which differ between replicas. So the engine that the thread shares never
 * decides that a call fails. A call that outgrows a small budget there is repeated on a new engine, where every replica
 * executes the same instructions. The app does not notice: only its statements are repeated, not its code.
 */

import type { PageStore } from '@quorate/consensus/state/pages/page-store';
import { Connection } from './connection.ts';
import { Engine } from './engine.ts';
import { type Budget, budgets, limitExceeded, revisesSql } from './limits.ts';
import { SqlError } from './sql-error.ts';
import type { SqlResult, SqlValue } from './values.ts';

interface SharedEngine {
  readonly engine: Engine;
  readonly connections: WeakMap<PageStore, Connection>;
  databases: number;
}

/**
 * The engine of the running or last call. It is replaced when its memory is full, which bounds its caches together.
 */
let shared: SharedEngine | undefined;
/** The other engines of a thread with many databases, the most recently used first. A store is connected to one at most. */
const parked: SharedEngine[] = [];
const parkedMax = 3;
/** So many small databases fit into an engine with their caches. */
const databasesMax = 160;

function selectEngineFor(store: PageStore): void {
  if (only === 'second' || shared?.connections.has(store)) return;
  if (shared !== undefined) parked.unshift(shared);
  shared =
    parked.find(({ connections }) => connections.has(store)) ??
    parked.find(({ databases }) => databases < databasesMax);
  if (shared === undefined) parked.splice(parkedMax);
  else parked.splice(parked.indexOf(shared), 1);
}

/** Set while a call runs whose attempts belong to different threads. */
let only: 'first' | 'second' | undefined;
let firstWork: number = budgets.cached.work;
/** Ends a first attempt that has to be repeated in a side thread. It is never an outcome. */
class Outgrown extends SqlError {}
export const outgrown: unique symbol = Symbol('outgrown');

/**
 * @param isLikelyLong shortens the attempt, which blocks all nodes at about the same moment
 * @returns `outgrown` if the call needs a second attempt. Then it has changed no page
 */
export function firstAttemptOf<T>(call: () => T, isLikelyLong = false): T | typeof outgrown {
  firstWork = budgets.cached.work / (isLikelyLong ? 8 : 1);
  only = 'first';
  try {
    return call();
  } catch (error) {
    if (error instanceof Outgrown) return outgrown;
    throw error;
  } finally {
    only = undefined;
  }
}

/** @param call runs one transaction */
export function secondAttemptOf<T>(call: () => T): T {
  [only, shared] = ['second', undefined];
  try {
    return call();
  } finally {
    [only, shared] = [undefined, undefined];
  }
}

/** For pages that another engine has changed. */
export function forgetCachesOf(store: PageStore): void {
  selectEngineFor(store);
  if (shared?.connections.has(store)) shared = undefined;
}

/** Frees the connection of a store that is no longer used. No transaction may be running. */
export function disconnect(store: PageStore): void {
  const owner = [shared, ...parked].find((one) => one?.connections.has(store));
  const connection = owner?.connections.get(store);
  if (owner === undefined || connection === undefined) return;
  owner.connections.delete(store);
  owner.databases -= 1;
  try {
    owner.engine.store = store;
    owner.engine.allow(budgets.ample);
    connection.close();
  } catch {
    // The engine is unusable now. The other databases lose only their caches.
    if (owner === shared) shared = undefined;
    else parked.splice(parked.indexOf(owner), 1);
  }
}

export interface Terms {
  readonly mayWrite: boolean;
  readonly budget: Budget;
  readonly timeMs: number;
  /** With the time, they seed `random()`. */
  readonly position: number;
  readonly digest: number;
  readonly level?: number | undefined;
}

type Step<T = unknown> = (connection: Connection) => T;

export class Transaction {
  readonly terms: Terms;
  /** Why the transaction has ended early. Anything but a `SqlError` is a fault of this node. */
  failure: unknown;
  readonly #store: PageStore;
  #connection: Connection | undefined;
  /** What has to be repeated on a new engine; undefined once it runs there. */
  #steps: Step[] | undefined = only === 'second' ? undefined : [];
  /** Whether the caches of earlier calls share the engine's memory. */
  #isCrowded: boolean;
  #statements = 0;
  #isCommitted = false;

  constructor(store: PageStore, terms: Terms) {
    this.#store = store;
    this.terms = terms;
    selectEngineFor(store);
    this.#isCrowded = shared !== undefined;
  }

  run(text: string, values: readonly SqlValue[], needsOneRow = false): SqlResult {
    const ordinal = this.#statements++;
    const { mayWrite } = this.terms;
    return this.#attempt((connection) => {
      connection.engine.seed[3] = ordinal;
      try {
        return connection.run(text, values, mayWrite, needsOneRow);
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
        // After OR ROLLBACK, each further statement would commit by itself.
        if (error.code === 'SQLITE_LIMIT' || (mayWrite && !connection.isInTransaction)) this.failure = error;
        throw error;
      }
    });
  }

  /** Throws the `failure`, even if the app has caught it. */
  commit(): void {
    if (this.failure !== undefined) throw this.failure;
    if (this.terms.mayWrite) this.#attempt((connection) => connection.commit());
    this.#isCommitted = true;
  }

  /** Undoes what was not committed. */
  end(): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    try {
      connection.engine.allow(budgets.ample);
      if (this.terms.mayWrite && !this.#isCommitted) connection.rollBack();
      if (connection.isSpent || this.#steps === undefined) {
        if (shared?.connections.delete(this.#store)) shared.databases -= 1;
        connection.close();
      }
      if (connection.engine.heap.length > budgets.cached.memoryBytes) shared = undefined;
    } catch (error) {
      shared = undefined;
      this.failure = error;
    }
  }

  #attempt<T>(step: Step<T>, earlier?: readonly Step[]): T {
    if (this.failure !== undefined) throw this.failure;
    this.#steps?.push(step);
    try {
      this.#connection ??= this.#begin();
      if (earlier !== undefined) for (const one of earlier) repeat(one, this.#connection);
      return step(this.#connection);
    } catch (error) {
      if (error instanceof SqlError) throw error;
      const [engine, steps] = [shared?.engine, this.#steps];
      shared = undefined;
      this.#connection = undefined;
      this.#steps = undefined;
      const verdict = engine === undefined ? undefined : verdictOn(error, engine, this.terms.budget);
      if (verdict !== undefined && steps !== undefined)
        return this.#repeat(step, steps.slice(0, -1), verdict);
      this.failure = verdict ?? error;
      throw this.failure;
    }
  }

  #repeat<T>(step: Step<T>, earlier: readonly Step[], { details }: SqlError): T {
    if (only === 'first') {
      // A short call should not wait for a thread just because others have filled the memory.
      if (this.#isCrowded && details?.limit === 'memory') this.#steps = [...earlier];
      else this.failure = new Outgrown('SQLITE_LIMIT', 'the call continues in a side thread');
      this.#isCrowded = false;
    }
    return this.#attempt(step, earlier);
  }

  #begin(): Connection {
    shared ??= { engine: new Engine(), connections: new WeakMap(), databases: 0 };
    const { engine, connections } = shared;
    const { mayWrite, budget, timeMs, position, digest, level } = this.terms;
    let connection = connections.get(this.#store);
    if (connection === undefined) {
      engine.allow(budgets.ample);
      connection = new Connection(engine, this.#store);
      connections.set(this.#store, connection);
      shared.databases += 1;
    }
    connection.followLevel(level);
    if (this.#steps === undefined) engine.allow(budget, mayWrite && revisesSql(level));
    else engine.allow(budgets.cached);
    engine.timeMs = timeMs;
    engine.seed[0] = timeMs;
    engine.seed[1] = position;
    engine.seed[2] = digest;
    if (only === 'first') engine.workLeft = firstWork;
    connection.beginCall(mayWrite, this.#steps !== undefined);
    return connection;
  }
}

function repeat(step: Step, connection: Connection): void {
  try {
    step(connection);
  } catch (error) {
    // The app has already got this error, and has continued.
    if (!(error instanceof SqlError)) throw error;
  }
}

/** The error of the statement for an exception that has passed through SQLite; undefined if this node is at fault. */
export function verdictOn(
  error: unknown,
  { hasWritten, exceeded }: Engine,
  budget: Budget,
): SqlError | undefined {
  // V8 gives this name to traps, and not to an overflow of its own stack.
  const isTrap = (error as Error | undefined)?.name === 'RuntimeError';
  if (hasWritten || !(isTrap || exceeded === 'memory')) return undefined;
  if (exceeded !== undefined) return limitExceeded(exceeded, budget);
  return new SqlError('SQLITE_INTERNAL', 'the statement has crashed SQLite, and nothing was changed');
}
