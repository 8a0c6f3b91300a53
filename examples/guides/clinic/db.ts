import { drizzle } from 'drizzle-orm/node-postgres';
import { boolean, integer, pgTable, text } from 'drizzle-orm/pg-core';

export const invoices = pgTable('invoices', {
  number: integer().primaryKey(),
  appointment: text().notNull(),
  paid: boolean().notNull().default(false),
});

const { DATABASE_URL = '' } = process.env;

export const db = drizzle(DATABASE_URL);
