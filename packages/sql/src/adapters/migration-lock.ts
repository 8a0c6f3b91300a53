/** Lets one process at a time run Kysely's migrations. Kysely's lock row holds the time at which the turn expires. */

import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import { CodedError, systemClock } from '@quorate/core';
import type { Database } from '../database.ts';
import { quotedName } from '../engine/values.ts';
import { listWatchRemovals } from '../migrations/copy-watch.ts';

export interface LockRow {
  readonly lockTable: string;
  readonly lockRowId: string;
}

const [turnSeconds, renewEveryMs, askEveryMs] = [60, 10_000, 250];

async function removeWatches(database: Database, options: CallOptions | undefined): Promise<void> {
  const { rows } = await database.run(listWatchRemovals, [], options);
  if (rows.length > 0)
    await database.batch(
      rows.map(([text]) => [String(text)]),
      options,
    );
}

/** Waits for the turn, and keeps it. @returns the function that ends it */
export async function lockMigrations(
  database: Database,
  { lockTable, lockRowId }: LockRow,
  options: CallOptions | undefined,
): Promise<() => Promise<void>> {
  // The value is the expiry in seconds, a space and the holder. Kysely creates the row with 0.
  const holder = ` ${(await database.run('select hex(randomblob(8))', [], options)).rows[0]}`;
  const update = async (value: string, condition: string): Promise<boolean> => {
    const text = `update ${quotedName(lockTable)} set is_locked = ${value} where id = ?1 and ${condition}`;
    return (await database.run(text, [lockRowId, holder], options)).changes === 1;
  };
  const [extended, isOwn] = [`(unixepoch() + ${turnSeconds}) || ?2`, 'instr(is_locked, ?2)'];
  while (!(await update(extended, 'cast(is_locked as integer) < unixepoch()')))
    await new Promise<void>((resolve) => systemClock.after(askEveryMs, resolve));
  const renew = (): void => {
    timer = systemClock.after(renewEveryMs, renew);
    // If renewals fail for so long that another process takes over, the release reports it.
    update(extended, isOwn).catch(() => undefined);
  };
  let timer = systemClock.after(renewEveryMs, renew);
  return async () => {
    timer.cancel();
    // Watches that remain do no harm, and the next run removes them.
    await removeWatches(database, options).catch(() => undefined);
    if (await update('0', isOwn)) return;
    const line = `the migration lock was not renewed for ${turnSeconds} s, and another process took it: check whether a migration ran twice`;
    throw new CodedError('ERR_OUTCOME_UNKNOWN', line, {});
  };
}
