/** A parent table with a child, and the statements that rebuild it. */
import { onTestFinished, vi } from 'vitest';

export const [off, on] = ['pragma foreign_keys = off', 'pragma foreign_keys = on'];
export const trigger = 'create trigger audit after insert on users begin select 1; end';
export const unique = 'CREATE UNIQUE INDEX Once on users (id)';

export function collectWarnings(): unknown[] {
  const lines: unknown[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((line) => {
    if (String(line).includes('migration')) lines.push(line);
  });
  onTestFinished(() => spy.mockRestore());
  return lines;
}

export const blog = [
  'create table Users (id integer primary key autoincrement)',
  'create table posts (user references users on delete cascade)',
  'insert into users values (1), (2)',
  'delete from users where id = 2',
  'insert into posts values (1)',
];

export const rebuild = (condition = ''): string[] => [
  'create table "new ""users" (id integer primary key autoincrement)',
  `insert into [new "users] select * from main.users ${condition}`,
  '/* the old one */ DROP TABLE IF EXISTS `USERS`;',
  'alter table "new ""users" rename to users',
];

const refill = [
  'create table users (id integer primary key autoincrement)',
  'insert into users select * from former',
  'drop table former',
];
export const renamingFirst = [
  'pragma legacy_alter_table = on',
  'alter table users rename to former',
  ...refill,
];
export const copyingTwice = ['create table former as select * from users', 'drop table users', ...refill];
