/** `Database.execute` for the command line. */

import { databaseMachine } from '@quorate/cluster/app/app-modules';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import { Database, type SqlCallOptions, sqlCodeOf, withoutLimits } from '../database.ts';
import { DatabaseGroup } from '../database-group.ts';
import { mayBeQuery } from '../engine/allowed.ts';
import type { SqlParameters, SqlResult } from '../engine/values.ts';
import { statementOf } from '../named-values.ts';
import { readInPieces } from './long-reads.ts';

/** A read can have any number of rows, and by default takes any time. */
export async function* executeInPieces(
  cluster: GroupSource,
  name: string,
  [text, values]: readonly [string, SqlParameters],
  options: SqlCallOptions,
): AsyncGenerator<SqlResult> {
  const plain = withoutLimits(options);
  if (mayBeQuery(text, options.limits)) {
    const untilMs = cluster.clock.nowMs() + (options.timeoutMs ?? Number.MAX_SAFE_INTEGER);
    const calls = await cluster.openGroup(name, { ...plain, stateMachine: databaseMachine.key });
    try {
      return yield* readInPieces(
        new DatabaseGroup(cluster, calls),
        statementOf(text, values),
        plain,
        untilMs,
      );
    } catch (error) {
      if (sqlCodeOf(error) !== 'SQLITE_READONLY') throw error;
    }
  }
  yield (await Database.open(cluster, name, plain)).run(text, values, options);
}
