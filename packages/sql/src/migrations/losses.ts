/**
 * SQL that finds or prevents what is lost when a table is rebuilt: copied, dropped and replaced by its copy. The queries
 * that find a loss return its message.
 */
import { budgetOf, type SqlLimits, workMax } from '../engine/limits.ts';
import { quotedName, type SqlStatement } from '../engine/values.ts';

/** This is enough to check a few million child rows, and takes about a second. */
const workOfChecks = 4;

/** The caller has chosen `limits` for its own statements, so the checks get more. */
export function limitsWithChecks(limits: SqlLimits | undefined): SqlLimits {
  return { ...limits, work: Math.min(workMax, budgetOf(limits).work / 1e9 + workOfChecks) };
}

const setOf = (column: string): string => `group_concat(lower(${column}) order by lower(${column}))`;

/** Whether the table `s` refers to columns that are not unique. SQLite cannot check it, and a migration may be its fix. */
const hasMismatch = `exists (select 1 from (
    select "table" parent, count(*) width, ${setOf('"to"')} names from pragma_foreign_key_list(s.name) group by id) k
  where exists (select 1 from pragma_table_info(k.parent))
    and not (select count(*) = k.width and (k.names is null or k.names is ${setOf('name')})
      from pragma_table_info(k.parent) where pk)
    and not exists (select 1 from pragma_index_list(k.parent) i
      where i."unique" and not i.partial and k.names = (select ${setOf('name')} from pragma_index_info(i.name))))`;

/** `?1` is a JSON array of tables. Only they and their children are checked, because the check reads every row. */
const danglingRows = `(select name from sqlite_schema s where type = 'table' and (
    lower(name) in (select value from json_each(?1)) or exists (
      select 1 from pragma_foreign_key_list(s.name) where lower("table") in (select value from json_each(?1))))
    and not ${hasMismatch}
  ) t cross join pragma_foreign_key_check(t.name) c`;

export const countDangling = `select count(*) from ${danglingRows}`;

/** @param before an expression for the earlier result of `countDangling` */
export function findDangling(before: string): string {
  return `select 'the migration breaks ' || (count(*) - ${before}) || ' foreign key reference(s), '
    || group_concat(distinct 'from ' || t.name || ' to ' || c.parent)
    || '. Keep the parent rows, or delete or update the rows that refer to them'
    from ${danglingRows} having count(*) > ${before}`;
}

/** `?1` is the table. */
export const listTriggers =
  "select name from sqlite_schema where type = 'trigger' and lower(tbl_name) = ?1 and name not glob 'quorate_migration_*'";

/** Empty tables fail no check, so that migrations of the past still build a new database. */
export const hasRows = (table: string): string => `exists (select 1 from ${quotedName(table)})`;

/** @param before a query for the earlier results of `listTriggers`, in the column `value` */
export function findLostTriggers(before: string): string {
  return `select 'the migration rebuilds a table and loses its trigger(s) ' || group_concat(value, ', ')
    || '. Add CREATE TRIGGER after the rebuild, or DROP TRIGGER before it'
    from (${before}) where lower(value) not in (select lower(name) from sqlite_schema where type = 'trigger')
    having count(*) > 0`;
}

/** The columns of the index `i` that are no expressions. */
const columnsOfIndex = 'pragma_index_xinfo(i.name) where key and name not null';

/** What follows the table in the definition of an index: its columns, expressions and condition. */
const termsOf = (definition: string): string =>
  `replace(replace(substr(${definition}, instr(${definition}, '(')), ' ', ''), char(10), '')`;

/**
 * What CREATE UNIQUE INDEX has made on the table `?1`, whose successor is `?2`. A UNIQUE of the table's own definition is
 * left out, because only a rebuild can remove it. Each row is a JSON array, which an unfinished migration stores.
 */
export const listUniqueIndexes = `select json_array(lower(i.name), s.sql,
    (select json_group_array(lower(name || ' ' || coll)) from ${columnsOfIndex}), ?2)
  from pragma_index_list(?1) i join sqlite_schema s on s.type = 'index' and s.name = i.name
  where i."unique" and i.origin = 'c'`;

/**
 * An index is kept if its name is in use again, if another has the same terms, or if its columns or some of them are unique
 * in all rows. Any collation is at least as strict as BINARY.
 * @param before a query for the earlier results of `listUniqueIndexes`, in the column `value`. Those of release 0.8.0 have
 *   no columns, and are passed over
 */
export function findLostUniqueIndexes(before: string): string {
  const [name, definition, columns, table] = [0, 1, 2, 3].map((at) => `(o.value ->> ${at})`);
  const formerColumns = `(select value from json_each(${columns}))`;
  return `select 'the migration rebuilds a table and loses its unique index(es) ' || group_concat(${name}, ', ')
    || '. Add DROP INDEX before the rebuild, or this after it: ' || group_concat(${definition}, '; ')
    from (${before}) o where ${columns} not null
      and ${name} not in (select lower(name) from sqlite_schema where type = 'index')
      and not exists (select 1 from pragma_index_list(${table}) i join sqlite_schema s on s.name = i.name
        where i."unique" and ${termsOf('s.sql')} = ${termsOf(`${definition}`)})
      and not exists (select 1 from pragma_index_list(${table}) i where i."unique" and not i.partial
        and not exists (select 1 from pragma_index_xinfo(i.name) where key and (name is null
          or lower(name || ' ' || coll) not in ${formerColumns} and lower(name) || ' binary' not in ${formerColumns})))
      and not (select count(*) = 1 and min(lower(type)) = 'integer' and min(lower(name)) || ' binary' in ${formerColumns}
        from pragma_table_info(${table}) where pk)
    having count(*) > 0`;
}

/** `?1` is the table. */
export function findRulesToDrop(table: string): string {
  return `select 'the migration is about to drop ' || ?1 || ' with its unique indexes or triggers. '
    || 'They do not apply until it creates them again: ' || group_concat(sql, '; ')
    from sqlite_schema where lower(tbl_name) = ?1 and (name in (${listTriggers}) or sql like 'create unique %')
    and ${hasRows(table)} having count(*) > 0`;
}

/** The full-text indexes that refer to the rows of the table `?1` by their rowids. */
const indexesOnRowids = `(select name, replace(replace(replace(replace(replace(replace(lower(sql),
    ' ', ''), char(10), ''), '''', ''), '"', ''), '\`', ''), ')', ',') options
    from sqlite_schema where type = 'table' and rootpage = 0)
  where instr(options, 'content=' || replace(?1, ' ', '') || ',')
    and (not instr(options, 'content_rowid=') or instr(options, 'content_rowid=rowid,'))`;

/** A copy closes the gaps between rowids, which changes their sum. The outer column stands in for a table without any. */
const sumOfRowids = (table: string): string =>
  `(select (select total(rowid) from ${quotedName(table)}) from (select null rowid))`;

/** Returns no row unless a full-text index depends on the rowids. `?1` is the name by which it knows the table. */
export const summarizeRowids = (table: string): string =>
  `select ${sumOfRowids(table)} from ${indexesOnRowids} limit 1`;

/** `?1` is the table. @param before an expression for the earlier result of `summarizeRowids` */
export function findChangedRowids(table: string, before: string): string {
  return `select 'the migration changes the rowids of ' || ?1 || ', so searches in ' || name
    || ' would find the wrong rows. End it with ' || format('INSERT INTO "%w" ("%w") VALUES (''rebuild'')', name, name)
    from ${indexesOnRowids} and ${before} not null and ${before} <> ${sumOfRowids(table)}`;
}

/** Without this, AUTOINCREMENT in the copy would use the ids of deleted rows again. */
export function carrySequence(table: string, copy: string): SqlStatement {
  const old = '(select seq from sqlite_sequence where lower(name) = ?1)';
  return [`update sqlite_sequence set seq = ${old} where lower(name) = ?2 and seq < ${old}`, table, copy];
}

export function withoutForeignKeys(statement: SqlStatement): SqlStatement[] {
  return [['pragma foreign_keys = off'], statement, ['pragma foreign_keys = on']];
}
