import { integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';

export const users = sqliteTable('users', {
  id: integer().primaryKey({ autoIncrement: true }),
  name: text(),
});
export const posts = sqliteTable('posts', {
  id: integer().primaryKey(),
  user: integer().references(() => users.id, { onDelete: 'cascade' }),
  title: text(),
});
export const comments = sqliteTable('comments', {
  post: integer().references(() => posts.id, { onDelete: 'set null' }),
});
