import { integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';

export const posts = sqliteTable('posts', {
  id: integer().primaryKey(),
  user: integer(),
  title: text().notNull(),
});
export const comments = sqliteTable('comments', {
  post: integer().references(() => posts.id, { onDelete: 'set null' }),
});
