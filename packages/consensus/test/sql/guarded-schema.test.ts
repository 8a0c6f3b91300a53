import { expect, test } from 'vitest';
import { type Paged, pagedKey } from '../../src/replication/state/paged.ts';
import { defineSqlMachine } from '../../src/sql/index.ts';
import { blog, collectWarnings, off, on, rebuild, renamingFirst, trigger, unique } from './rebuilds.ts';
import { replicaWith } from './replica.ts';

const sequence = 'update sqlite_sequence set seq = 2';
const pagedBlog = () => Reflect.get(replicaWith(...blog, trigger).machine, pagedKey) as Required<Paged>;

function upgradeWith(texts: string[]) {
  const next = defineSqlMachine<unknown, unknown>(
    { version: 2, schema: (sql) => texts.map((text) => sql.run(text)) },
    () => ({ apply() {}, query() {} }),
  );
  return { steps: [next], countFrom: 0, remedy: '' };
}

test.each([
  [/rows of posts/, [...rebuild(), trigger, sequence]],
  [/rows of posts/, ['select * from users', 'drop table users', 'create table users (id primary key)']],
  [/from posts to users/, [off, ...rebuild('where false'), on, trigger, sequence]],
  [/trigger\(s\) audit/, [off, ...rebuild(), on, sequence]],
  [/trigger\(s\) audit/, [off, ...renamingFirst, on, sequence]],
  [/reuse the ids/, [off, ...renamingFirst, on, trigger]],
  [/reuse the ids/, [off, ...rebuild(), on, trigger]],
])('the trial of an upgrade fails with %s, but a logged one replays', (message, texts) => {
  const paged = pagedBlog();
  expect(() => paged.tryUpgrade(upgradeWith(texts))).toThrow(message);
  expect(() => paged.upgrade(upgradeWith(texts))).not.toThrow();
});

test('the trial warns of a lost unique index', () => {
  const warnings = collectWarnings();
  pagedBlog().tryUpgrade(upgradeWith([unique, off, ...rebuild(), on, trigger, sequence]));
  expect(warnings).toEqual([expect.stringContaining(unique)]);
});

test('the trial accepts a rebuild that keeps everything', () => {
  expect(() => pagedBlog().tryUpgrade(upgradeWith([off, ...rebuild(), on, trigger, sequence]))).not.toThrow();
});
