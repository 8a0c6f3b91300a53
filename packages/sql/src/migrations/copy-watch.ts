/**
 * Keeps a migration that is not atomic from replacing a table that was written to after its copy. The triggers only record
 * such a write. They do not reject it, because they outlast a process that is killed.
 */
import { quotedName, type SqlStatement } from '../engine/values.ts';
import { changeOf } from './statements.ts';
import type { Check } from './stepwise-guard.ts';

const watches = 'quorate_migration_watch';
const events = ['insert', 'update', 'delete'];
const triggerOf = (table: string, event: string): string => quotedName(`${watches}_${event}_${table}`);

/** Virtual tables and their parts take no triggers. A trigger of the app that names the copy `?2` keeps it up to date. */
const findWatchable = `select 1 from sqlite_schema where type = 'table' and lower(name) = ?1 and ?1 not glob 'sqlite_*'
  and not exists (select 1 from sqlite_schema where type = 'table' and rootpage = 0 and instr(?1 || '_', lower(name) || '_') = 1
    or type = 'trigger' and lower(tbl_name) = ?1 and name not glob '${watches}*' and instr(lower(sql), ?2))`;

/** Returns the statements that remove all watches, including those of a killed process. */
export const listWatchRemovals = `select format('drop %s "%w"', type, name) from sqlite_schema
  where name glob '${watches}*' order by type desc`;

export class CopyWatch {
  readonly #tables = new Set<string>();

  /** Returns what has to precede the statement in its batch. */
  *before(text: string): Check<SqlStatement[]> {
    const change = changeOf(text);
    if (change === undefined) return [];
    const { kind, table, formerName = table, sources } = change;
    const statements: SqlStatement[] = [];
    // A write of the migration itself also ends the watch, because the triggers cannot tell who writes.
    if (kind !== 'create' && this.#tables.delete(formerName)) {
      if (kind === 'drop' || kind === 'rename')
        statements.push([`delete from ${watches} where name = ?`, formerName]);
      for (const event of events) statements.push([`drop trigger if exists ${triggerOf(formerName, event)}`]);
    }
    for (const source of sources) {
      if (source === table || this.#tables.has(source) || (yield [findWatchable, source, table]).length === 0)
        continue;
      // The table is created separately, so that it exists even if the copy fails.
      yield [`create table if not exists ${watches} (name primary key, changed) without rowid`];
      this.#tables.add(source);
      statements.push(...watch(source));
    }
    return statements;
  }
}

function watch(table: string): SqlStatement[] {
  const record = `update ${watches} set changed = true where name = '${table.replaceAll("'", "''")}'`;
  return [
    [
      `create trigger if not exists ${watches} before delete on ${watches} when old.changed begin select raise(abort,
        old.name || ' was written to after the migration copied it. Drop the copy. Then stop the writers, or rebuild the table with batch(), which is atomic'); end`,
    ],
    [`insert into ${watches} values (?, false) on conflict do update set changed = false`, table],
    ...events.map(
      (event): SqlStatement => [
        `create trigger if not exists ${triggerOf(table, event)} after ${event} on ${quotedName(table)} begin ${record}; end`,
      ],
    ),
  ];
}
