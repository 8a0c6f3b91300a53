/** Kysely on a `Database`. The app passes the library in, so that Quorate does not depend on it. */
import type { Database, SqlCallOptions } from '../database.ts';
import { trackEnclosing } from '../transactions/enclosing.ts';
import { kyselyConnection, sending } from './kysely-connection.ts';
import { type LockRow, lockMigrations } from './migration-lock.ts';

/** The part of the module `kysely` that the dialect needs. */
export interface KyselyModule<Adapter, Compiler, Introspector, Kysely> {
  readonly SqliteAdapter: new () => Adapter;
  readonly SqliteQueryCompiler: new () => Compiler;
  readonly SqliteIntrospector: new (kysely: Kysely) => Introspector;
}

/** Otherwise Kysely 0.29 allows one connection, so a call inside a stream or transaction would wait forever. */
const concurrent = { supportsMultipleConnections: { value: true } };

/**
 * Returns a dialect for Kysely. Its migrations take turns between processes.
 *
 * @param kysely what `import * as kysely from 'kysely'` gives
 * @param options apply to each statement or transaction, so set `limits` only on an instance that does nothing but migrate
 */
export function kyselyDialect<Adapter extends object, Compiler, Introspector, Kysely>(
  database: Database,
  kysely: KyselyModule<Adapter, Compiler, Introspector, Kysely>,
  options?: SqlCallOptions,
) {
  const held = new WeakMap<object, () => void>();
  // Tracking has to start before Kysely awaits a connection, and for the first one it calls `init` before that.
  let firstUntrack: (() => void) | undefined;
  // Kysely passes one object to both calls of a run, and also releases a lock that it could not acquire.
  const releases = new WeakMap<LockRow, () => Promise<void>>();
  return {
    createDriver: () => ({
      init: async (): Promise<void> => {
        firstUntrack ??= trackEnclosing();
      },
      acquireConnection: async () => {
        const { release, ...connection } = kyselyConnection(database, options);
        const untrack = firstUntrack ?? trackEnclosing();
        firstUntrack = undefined;
        held.set(connection, () => {
          held.delete(connection);
          untrack();
          release();
        });
        return connection;
      },
      beginTransaction: sending('begin'),
      commitTransaction: sending('commit'),
      rollbackTransaction: sending('rollback'),
      savepoint: sending('savepoint'),
      rollbackToSavepoint: sending('rollback to'),
      releaseSavepoint: sending('release'),
      releaseConnection: async (connection: object = {}): Promise<void> => held.get(connection)?.(),
      destroy: async (): Promise<void> => undefined,
    }),
    createAdapter: (): Adapter =>
      Object.assign(Object.defineProperties(new kysely.SqliteAdapter(), concurrent), {
        async acquireMigrationLock(_: unknown, row: LockRow) {
          releases.set(row, await lockMigrations(database, row, options));
        },
        releaseMigrationLock: async (_: unknown, row: LockRow) => releases.get(row)?.(),
      }),
    createQueryCompiler: () => new kysely.SqliteQueryCompiler(),
    createIntrospector: (instance: Kysely) => new kysely.SqliteIntrospector(instance),
  };
}
