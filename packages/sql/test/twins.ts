/**
 * Applies generated commands to two replicas. One keeps running and also answers queries, and the other is restored before
 * every command. Results, errors and digests must agree.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { type Random, seededRandom } from '@quorate/core';
import { defineSqlMachine, type SqlError, type SqlParameter } from '../src/index.ts';

type Statement = [string, ...SqlParameter[]];

interface Command {
  readonly statements: readonly Statement[];
  readonly end: 'commit' | 'throw' | 'exhaust';
}

const textOf = (value: unknown): string =>
  JSON.stringify(value, (_, one) => {
    if (one instanceof Uint8Array) return { bytes: Buffer.from(one).toString('hex') };
    return typeof one === 'bigint' ? `${one}n` : one;
  });

function outcomeOf(run: () => unknown): string {
  try {
    return textOf(run());
  } catch (error) {
    const { code, message } = error as SqlError;
    if (!/^SQLITE_(?!INTERNAL)|^THROWN/.test(code)) throw error;
    return `${code}: ${message}`;
  }
}

const definition = defineSqlMachine<Command, Statement, string[], unknown>({ version: 1 }, (sql) => ({
  apply({ statements, end }) {
    const outcomes = statements.map((statement) => outcomeOf(() => sql.run(...statement)));
    if (end === 'commit') return outcomes;
    // The number of statements that still fit shows how much work was counted before.
    let fitted = 0;
    if (end === 'exhaust')
      outcomeOf(() => {
        sql.run('pragma integrity_check');
        for (; ; fitted++) sql.run('select 1 where 0');
      });
    throw Object.assign(new Error(`${outcomes} ${fitted}`), { code: 'THROWN' });
  },
  query: (statement) => sql.run(...statement),
}));

/** A word in capitals stands for one of its alternatives, which are separated by ¦. */
const grammar: Readonly<Record<string, string>> = {
  STATEMENT: 'WRITE¦WRITE¦WRITE¦WRITE¦READ¦READ¦READ¦COMMON¦COMMON¦COMMON¦VIRTUAL¦VIRTUAL¦SCHEMA¦UNUSUAL',
  TABLE: 't¦t¦u¦u¦w',
  SOURCE: 'TABLE¦TABLE¦TABLE¦v',
  COLUMN: 'a¦b¦c',
  VALUE: "?¦?¦?¦1¦2¦null¦'ab'¦random() % 9¦hex(randomblob(2))¦datetime('now')¦last_insert_rowid()",
  TERM: `COLUMN¦COLUMN¦COLUMN¦VALUE¦VALUE¦(TERM OPERATOR TERM)¦FUNCTION(TERM)¦cast(TERM as TYPE)¦
    (select AGGREGATE(COLUMN) from TABLE)¦printf('%.17g', TERM)`,
  OPERATOR: '+¦*¦/¦%¦=¦<¦>¦like¦glob¦is¦and¦or¦->>',
  FUNCTION: 'abs¦length¦lower¦typeof¦round¦sin¦exp¦ln¦sqrt¦unicode¦json_valid¦unixepoch¦date¦trim',
  AGGREGATE: 'count¦min¦max¦sum¦avg¦total',
  TYPE: 'integer¦real¦text¦blob¦numeric',
  CONFLICT: '¦¦or replace¦or ignore¦or fail¦or rollback',
  RETURNING: '¦¦returning *',
  WRITE: `insert CONFLICT into TABLE (a, b, c) values (VALUE, VALUE, VALUE), (VALUE, VALUE, VALUE) RETURNING¦
    insert into TABLE (b, c) values (VALUE, VALUE) on conflict do update set c = TERM RETURNING¦
    insert CONFLICT into TABLE (a, b, c) select random() % 99, TERM, TERM from SOURCE limit 5¦
    update CONFLICT TABLE set COLUMN = TERM where TERM RETURNING¦delete from TABLE where COLUMN = TERM RETURNING`,
  READ: `select TERM, TERM from SOURCE where TERM limit 9¦select distinct COLUMN from SOURCE limit 9¦
    select COLUMN, AGGREGATE(TERM) from SOURCE group by 1 limit 9¦select * from SOURCE order by TERM limit 3¦
    select * from TABLE x left join TABLE y using (COLUMN) limit 9¦select a from t union select b from u limit 9¦
    select AGGREGATE(COLUMN) over (order by COLUMN) from SOURCE limit 9¦select * from (WIDE) limit 2`,
  // SQLite gives random names to columns that repeat more than five times.
  WIDE: 'select a, a, a, a, a, a, a, b, c from TABLE¦select * from TABLE, TABLE x, t y, u z, t p, u q, t o',
  // These recur, so the running replica has them cached.
  COMMON: `select * from SOURCE limit 3¦select a from TABLE where b like ? limit 9¦select a from TABLE where c > ? limit 9¦
    insert into TABLE (b, c) values (?, ?)¦update TABLE set c = ? where a = ?¦select random(), unixepoch('subsec')¦
    select * from (select 1 a, 2 a, 3 a, 4 a, 5 a, 6 a, 7 a)`,
  VIRTUAL: `insert into f values (VALUE), ('ab cd')¦select rowid, rank from f('ab') order by rank limit 5¦
    delete from f where rowid % 5 = VALUE¦insert into f (f) values ('optimize')¦select * from words limit 5¦
    insert into f (f, rank) values ('rank', 'bm25(' || abs(random() % 9) || ')')¦select * from f_data limit 3¦
    insert CONFLICT into f (rowid, a) values (random() % 9, 'ab'), (VALUE, 'cd')¦
    insert CONFLICT into r values (VALUE, 1, VALUE)¦select * from r where high > VALUE limit 5¦
    select key, value from json_each(json_array(1, VALUE))¦HIDDEN¦HIDDEN`,
  HIDDEN: `select CURSOR from SEARCH limit 2¦select CURSOR from SEARCH limit 2¦
    select n.f from SEARCH left join (select key f from json_each('[0, 0, 0]')) n using (f) limit 2`,
  CURSOR: `f¦f¦rank¦bm25(f)¦bm25(a)¦highlight(f, 0, '<', '>')¦snippet(f, 0, '<', '>', '', 2)`,
  SEARCH: `f¦f('ab')¦f('*reads')¦f('*id')`,
  DEFINITION: `(a integer primary key, b unique, c)¦(a integer primary key autoincrement, b text collate nocase, c)¦
    (a default (random()), b, c, primary key (a)) without rowid¦(a unique, b check (b is not 2), c)¦
    (a primary key, b, c references t (a) on delete cascade deferrable initially deferred)`,
  NAME: 'i¦j¦k',
  SCHEMA: `CREATE¦CREATE¦CREATE¦CREATE¦create index NAME on TABLE (COLUMN, COLUMN)¦create unique index NAME on TABLE (COLUMN)¦
    create index NAME on TABLE (c) where c > 1¦drop index NAME¦alter table TABLE add d default 7¦alter table TABLE drop d¦
    alter table TABLE rename d to e¦drop trigger NAME¦reindex¦DROP¦
    create trigger NAME after insert on TABLE begin update TABLE set c = random() % 5 where a = new.a; end`,
  DROP: 'drop table TABLE¦drop view v¦drop table f¦drop table r¦alter table u rename to w',
  CREATE: `create table TABLE DEFINITION¦create table TABLE DEFINITION¦create view v as select * from TABLE¦
    create view v as WIDE¦
    create virtual table f using fts5(a)¦create virtual table r using rtree(id, low, high)¦
    create virtual table words using fts5vocab(f, row)`,
  PRAGMA: `data_version¦page_count¦database_list¦module_list¦table_list¦schema_version¦user_version¦foreign_keys¦
    defer_foreign_keys¦legacy_alter_table¦foreign_key_check¦quick_check¦index_list('TABLE')¦table_xinfo('SOURCE')`,
  UNUSUAL: `pragma PRAGMA¦select * from pragma_PRAGMA¦pragma PRAGMA = 1¦pragma foreign_keys = off¦explain READ¦
    explain query plan READ¦select * from sqlite_schema¦select * from temp.sqlite_schema¦select count(*) from sqlite_stmt¦
    select * from sqlite_dbpage¦select changes()¦select total_changes()¦create table temp.t (a)¦analyze¦savepoint s¦
    select datetime(0, 'unixepoch', 'localtime')¦alter table TABLE add d default (HISTORY)¦ALTER¦ALTER¦
    pragma case_sensitive_like = 1¦create virtual table j using json_each¦select 1; select 2`,
  ALTER:
    'alter table TABLE add d check (HISTORY % 2 or 1 = random() % 2)¦alter table TABLE add check (HISTORY % 2)',
  HISTORY: 'total_changes()¦changes()',
};

const values = [null, 0, 1, 2, 3, -1.5, 1e300, 2n ** 63n - 1n, '', 'ab', 'a%', '%b', 'ä\0😀', '{"a":1}'];
const largeValues = ['ab '.repeat(2_000), new Uint8Array(700).fill(200)];

export function statementOf(symbol: string, random: Random): Statement {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
  const expand = (text: string): string =>
    text.replaceAll(/[A-Z]{4,}/g, (word) => expand(pick(grammar[word]?.split('¦') ?? []).trim()));
  const text = expand(symbol);
  return [text, ...Array.from(text.matchAll(/\?/g), () => pick([...values, ...largeValues]))];
}

/** Runs at least 1,000 statements for each seed. @returns a checksum of all outcomes */
export async function runTwins(
  firstSeed: number,
  seeds: number,
  level: number | ((position: number) => number) = 3,
): Promise<{ checksum: string; succeeded: number }> {
  const hash = createHash('sha256');
  let succeeded = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const random = seededRandom(seed);
    const [running, restored] = [definition.create(), definition.create()];
    for (let position = 1, count = 0; count < 1_000; position++) {
      const [symbol, length] = position === 1 ? ['CREATE', 20] : ['STATEMENT', 1 + random.below(4)];
      const statements = Array.from({ length }, () => statementOf(symbol, random));
      count += length;
      const end = count >= 1_000 ? 'exhaust' : position % 9 === 0 ? 'throw' : 'commit';
      // A statement is most likely to notice what it has itself left in the connection.
      const asked = random.chance(0.5) ? statementOf('STATEMENT', random) : (statements[0] as Statement);
      outcomeOf(() => running.query(asked));
      await restored.restore(restored.snapshot());
      const context = { position, timeMs: 1e12 + 777 * position, random: () => 0 };
      const [budget, otherBudget] = [running, restored].map((machine) => {
        const state = Reflect.get(machine, Symbol.for('quorate.paged'));
        state.followLevel(typeof level === 'number' ? level : level(position), 0);
        state.beginBatch();
        return state.pages.budget;
      });
      const [one = '', other] = [running, restored].map(
        (machine) => `${outcomeOf(() => machine.apply({ statements, end }, context))} ${machine.digest?.()}`,
      );
      if (one !== other)
        assert.fail(
          `seed ${seed}, command ${position}: ${statements.map(([text]) => text).join('; ')}\n${one}\n${other}`,
        );
      assert.deepEqual(
        budget.pages,
        otherBudget.pages,
        `seed ${seed}, command ${position}: other pages were written`,
      );
      succeeded += one.split('lastId').length - 1;
      hash.update(one);
    }
  }
  return { checksum: hash.digest('hex').slice(0, 16), succeeded };
}
