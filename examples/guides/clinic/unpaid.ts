import { eq, sum } from 'drizzle-orm';
import { integer, pgSchema, text } from 'drizzle-orm/pg-core';
import { db, invoices } from './db.ts';

const appointments = pgSchema('quorate_views')
  .view('appointment', { id: text().notNull(), clinic: text().notNull(), cents: integer().notNull() })
  .existing();

export function unpaid() {
  return db
    .select({ clinic: appointments.clinic, cents: sum(appointments.cents).mapWith(Number) })
    .from(invoices)
    .innerJoin(appointments, eq(appointments.id, invoices.appointment))
    .where(eq(invoices.paid, false))
    .groupBy(appointments.clinic);
}
