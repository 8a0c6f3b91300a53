// @module-tag slow
/** The outcomes that level 4 changes, and that earlier levels keep. */
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { encodeAtLevel, encodeBatch, encodeOpen, encodeStamped } from '../../consensus/src/format/payload.ts';
import type { Entry, Reign } from '../../consensus/src/protocols/protocol.ts';
import { ReplicatedState } from '../../consensus/src/state/replicated-state.ts';
import type { StateMachineDefinition } from '../../consensus/src/state-machine.ts';
import { firstEpoch } from '../../consensus/test/replica/first-epoch.ts';
import { defineSqlMachine, type Sql } from '../src/index.ts';
import { withLongMergeDue } from './long-merge.ts';
import { replicaWith, withRows } from './replica.ts';

function replicaAt(level: number, ...schema: string[]) {
  const replica = replicaWith(...schema);
  if (level > 3) replica.state.pages.marks = { ...replica.state.pages.marks, level };
  return replica;
}

/** An alarm holds the statement that its wake runs. `written` stands for the way in which a release writes its SQL. */
function alarmsAt(level: number, written = (text: string) => text) {
  const runs = { wakes: 0 };
  const schema = (sql: Sql) =>
    ['alarms (due, task)', 't as select 1 v'].map((table) => sql.run(written(`create table ${table}`)));
  const definition = defineSqlMachine({ version: 1, schema }, (sql) => ({
    apply: (text: string) => sql.run(written(text)).rows,
    query: (text: string) => sql.run(text).rows.flat(),
    wakeAtMs: () => sql.get<{ due: number }>('select due from alarms')?.due,
    wake() {
      runs.wakes += 1;
      for (const { task } of sql.all<{ task: string }>('delete from alarms returning task')) sql.run(task);
    },
  }));
  const state = new ReplicatedState(definition as StateMachineDefinition, firstEpoch);
  const append = (timeMs: number, payload: Uint8Array) =>
    state.apply({
      index: state.appliedIndex + 1,
      reign: 1,
      timeMs: 1e12 + timeMs,
      payload: encodeStamped({ reign: 1 as Reign, timeMs }, payload),
    } as Entry);
  append(0, encodeAtLevel(level, encodeOpen(undefined, 'n')));
  const run = (timeMs: number, ...texts: string[]) =>
    append(
      timeMs,
      encodeBatch({ session: 1, batch: state.appliedIndex, acknowledgedBelow: state.appliedIndex }, texts),
    );
  return { state, runs, run };
}

const alarm = (dueMs: number, task: string) => `insert into alarms values (${dueMs}, '${task}')`;

test.each([
  [3, 0],
  [4, 9],
])("at level %i, 'now' in a wake is %i s after the last command", (level, seconds) => {
  const { state, run } = alarmsAt(level);
  run(0, alarm(5_000, 'update t set v = unixepoch()'));
  run(9_000, 'select 1');
  expect(state.ask('select v from t')).toEqual([1e9 + seconds]);
});

test.each([
  [3, 1],
  [4, 1e6],
])('at level %i, a wake above the limit of a command leaves the value %i', (level, value) => {
  const { state, run } = alarmsAt(level);
  run(0, alarm(5, `${withRows(1e6)} update t set v = (select count(*) from n)`));
  run(9, 'select 1');
  expect(state.ask('select v from t')).toEqual([value]);
});

test.each([
  [3, 100],
  [4, 4],
])(
  'at level %i, a failing wake runs %i times in a second, and is a problem until its deadline is gone',
  (level, wakes) => {
    const { state, runs, run } = alarmsAt(level);
    run(0, alarm(5, 'select absent'));
    for (let ms = 10; ms <= 1_000; ms += 10) run(ms, 'select 1');
    expect([runs.wakes, state.machineProblem]).toEqual([wakes, expect.stringContaining('no such column')]);
    run(1_000, 'delete from alarms', alarm(1_001, 'select 1'));
    expect([state.wakeAtMs(), state.machineProblem]).toEqual([1_001, undefined]);
  },
);

test('the hash ignores how the schema and the statements are written, but not their literals', () => {
  const hashOf = (level: number, written?: (text: string) => string) => {
    const { state, run } = alarmsAt(level, written);
    run(0, 'select 3', "insert into t values (2), ('?')", 'insert into t values (random()) returning v');
    return state.stateHash();
  };
  const restyled = (text: string) => `-- it's release 2\n${text.replaceAll(' ', '\n  ').toUpperCase()}`;
  expect(hashOf(4, restyled)).toBe(hashOf(4));
  expect(hashOf(3, restyled)).not.toBe(hashOf(3));
  for (const literal of '12?') expect(hashOf(4, (text) => text.replace(literal, '7'))).not.toBe(hashOf(4));
});

test('the stored snapshot of level 4 continues like the log that it was taken of', async () => {
  const [replayed, restored] = [alarmsAt(4), alarmsAt(4)];
  replayed.run(0, alarm(5, 'insert into later values (random(), unixepoch())'));
  replayed.run(10, 'insert into t values (random())', 'select last_insert_rowid()');
  await restored.state.restore(
    Readable.from([gunzipSync(readFileSync(new URL('./level-4.gz', import.meta.url)))]),
  );
  for (const { state, run } of [replayed, restored]) {
    run(20, 'create table later (a, b)');
    expect([state.wakeAtMs(), state.machineProblem]).toEqual([110, expect.stringContaining('wake() fails')]);
    run(2_000, 'select * from later');
  }
  expect(restored.state.stateHash()).toBe(replayed.state.stateHash());
  expect(restored.state.stateHash()).toMatchInlineSnapshot(`"de53aa51e82e8066"`);
});

test('a merge of FTS5 above the limit of a command succeeds wherever it falls due', async () => {
  const { machine, run } = replicaAt(4, ...withLongMergeDue);
  const copyAt = async (level: number) => {
    const copy = replicaWith();
    await copy.machine.restore(machine.snapshot());
    copy.state.pages.marks = { ...copy.state.pages.marks, level };
    return copy;
  };
  const insert = (id: number) => `insert into f (rowid, line) values (${id}, 'a')`;
  const earlier = await copyAt(3);
  expect(() => earlier.run(insert(1))).toThrow(/work limit/);
  // FTS5 flushes in the commit, before a lower rowid, and at the savepoint of a later statement.
  for (const batch of [
    [insert(1)],
    [insert(2), insert(1)],
    [1, 2].map((id) => `insert into t values (${id})`),
  ]) {
    const { apply, rows } = await copyAt(4);
    apply((sql) => batch.map((text) => sql.run(text)));
    expect(rows("select count(*) from f('a') where rowid < 9")).toEqual([[batch.length]]);
  }
  expect(() => run(`${withRows(-1)} insert into t select x + 1e6 from n`)).toThrow(/work limit/);
});

test.each([
  [3, 'SCAN'],
  [4, 'SEARCH'],
])('at level %i, bound values give the plan %s', (level, plan) => {
  const { rows } = replicaAt(
    level,
    'create table t (name text collate nocase, state, due)',
    'create index by_name on t (name)',
    "create index open on t (due) where state = 'open'",
  );
  expect(`${rows('explain query plan select * from t where name like ?', 'an%')}`).toContain(plan);
  expect(`${rows('explain query plan select * from t where state = ? and due = 1', 'open')}`).toContain(plan);
});

test('sql.get stops at the first row of a read, and completes a write', () => {
  const [earlier, present] = [replicaAt(3), replicaAt(4, 'create table t (v)')];
  const first = (sql: Sql) => sql.get(`${withRows(-1)} select x, zeroblob(1e6) from n`)?.['x'];
  expect([present.apply(first), earlier.machine.query(first)]).toEqual([1, 1]);
  expect(() => earlier.apply(first)).toThrow(/result limit/);
  present.apply((sql) => sql.get('insert into t values (1), (2) returning v'));
  expect(present.rows('select v from t')).toEqual([[1], [2]]);
});

test('last_insert_rowid() is rejected unless the same call has inserted a row', () => {
  const schema = ['create table t (v)', 'insert into t values (1)'];
  const child = 'insert into t values (last_insert_rowid()) returning v';
  expect(replicaAt(3, ...schema).run(child).rows).toEqual([[0]]);
  const { run, apply } = replicaAt(4, ...schema);
  expect(() => run(child)).toThrow(/use lastId or RETURNING/);
  expect(run('update t set v = 2').lastId).toBe(0);
  for (const id of [0, 7])
    expect(apply((sql) => sql.run('insert into t (rowid) values (?)', id) && sql.get(child))).toEqual({
      v: id,
    });
});

test('hundreds of databases that are used in turn keep their caches', () => {
  const replicas = Array.from({ length: 300 }, () =>
    replicaWith('create table t as select zeroblob(100000) v'),
  );
  const useAll = () => replicas.map(({ rows }) => rows('select length(hex(v)) from t'));
  useAll();
  useAll();
  const reads = replicas.map(({ state }) => vi.spyOn(state.pages, 'read'));
  expect(useAll()).toEqual(replicas.map(() => [[200_000]]));
  expect(reads.filter(({ mock }) => mock.calls.length > 0).length).toBe(0);
});
