import { expect, test } from 'vitest';
import { pagedKey } from '../../consensus/src/state/machine-extensions.ts';
import type { Paged } from '../../consensus/src/state/paged.ts';
import { defineSqlMachine } from '../src/index.ts';
import { blog, off, on, rebuild, renamingFirst, trigger } from './rebuilds.ts';
import { replicaWith } from './replica.ts';

const sequence = 'update sqlite_sequence set seq = 2';
const uniqueMail = ['alter table users add mail', 'create unique index by_mail on users (mail)'];
const copyOfIds = rebuild().map((text) => text.replace('select *', 'select id'));
const pagedBlog = () => Reflect.get(replicaWith(...blog, trigger).machine, pagedKey) as Required<Paged>;

function upgradeWith(texts: string[], ...values: number[]) {
  const next = defineSqlMachine<unknown, unknown>(
    { version: 2, schema: (sql) => texts.map((text) => sql.run(text, ...values)) },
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
  [/unique index\(es\) by_mail/, [...uniqueMail, off, ...copyOfIds, on, trigger, sequence]],
])('the trial of an upgrade fails with %s, but a logged one replays', (message, texts) => {
  const paged = pagedBlog();
  expect(() => paged.tryUpgrade(upgradeWith(texts))).toThrow(message);
  expect(() => paged.upgrade(upgradeWith(texts))).not.toThrow();
});

test('the trial rejects $2 before $1 at any level, because the upgrade may raise it', () => {
  expect(() => pagedBlog().tryUpgrade(upgradeWith(['select $2, $1'], 1, 2))).toThrow('$2 is a name');
});

test('the trial accepts a rebuild that keeps everything', () => {
  expect(() => pagedBlog().tryUpgrade(upgradeWith([off, ...rebuild(), on, trigger, sequence]))).not.toThrow();
});
