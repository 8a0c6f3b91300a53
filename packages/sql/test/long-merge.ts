import { withRows } from './replica.ts';

const words = [...'abcdefghijklmnopqrstuvwxyz'].join(' ');

/** After these statements, the next flush of `f` exceeds the default limit of work. An insert into `t` writes to `f`. */
export const withLongMergeDue = [
  "create virtual table f using fts5 (line, content='', columnsize=0)",
  "insert into f (f, rank) values ('automerge', 0), ('crisismerge', 1000)",
  'create table t (id unique)',
  "create trigger copy after insert on t begin insert into f (rowid, line) values (new.id, 'a'); end",
  ...Array.from(
    { length: 80 },
    (_, at) =>
      `${withRows(1_000)} insert into f (rowid, line) select x + ${10 + 1_000 * at}, '${words}' from n`,
  ),
  "insert into f (f, rank) values ('crisismerge', 2)",
];
