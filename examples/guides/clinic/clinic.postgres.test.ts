// @module-tag rotating
/** The code and the SQL of docs/guides/tables.md. */
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { eventually, RealPostgres } from '../../../packages/storage/test/stores/postgres/real-postgres.ts';
import { installIn } from '../../run-example.ts';
import { Cancelled } from './actors/appointment.ts';

const guide = readFileSync(new URL('../../../docs/guides/tables.md', import.meta.url), 'utf8');

/** The block of SQL in the guide that contains `text`. */
function sqlWith(text: string): string {
  const blocks = Array.from(guide.matchAll(/^```sql\n([\s\S]*?)^```/gm), ([, block = '']) => block);
  return blocks.find((block) => block.includes(text)) ?? expect.unreachable(`the guide lacks ${text}`);
}

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-example-')));
installIn(folder);
cpSync(join(import.meta.dirname, 'actors'), join(folder, 'actors'), { recursive: true });
process.chdir(folder);
const server = await RealPostgres.start();
process.env['DATABASE_URL'] = server.url;
const { db } = await import('./db.ts');
const { invoice } = await import('./invoice.ts');
const { quorate } = await import('./quorate.ts');
const { unpaid } = await import('./unpaid.ts');
await db.execute(
  'create table invoices (number int primary key, appointment text not null, paid boolean not null default false)',
);

// Vitest runs these hooks in reverse order.
afterAll(async () => {
  await server.stop();
  process.chdir(tmpdir());
  rmSync(folder, { recursive: true, force: true });
});

afterAll(() => Promise.all([quorate.close(), db.$client.end()]));

test('an invoice marks its appointment, unless its number is taken', async () => {
  const { actors } = await quorate.open();
  await invoice('a1', 17);
  await expect(invoice('a2', 17)).rejects.toThrow();
  expect(await actors.appointment.get('a1')).toMatchObject({ status: 'invoiced', invoice: 17 });
  expect(await actors.appointment.get('a2')).toBeUndefined();
});

test('SQL and Drizzle join the appointments, and an analyst reads only their columns', async () => {
  const { actors } = await quorate.open();
  for (const [at, cents] of [4_000, 2_500].entries()) {
    await actors.appointment.at(`n${at}`).book('north', cents);
    await invoice(`n${at}`, 30 + at);
  }
  await eventually(async () => expect(await unpaid()).toContainEqual({ clinic: 'north', cents: 6_500 }));
  expect((await server.sql(sqlWith('join quorate_views'))).split('\n')).toContain('30|north|4000|invoiced');
  const asAnalyst = (text: string) => server.sql('set role analyst', text);
  await server.sql('create role analyst', sqlWith('to analyst'));
  expect(await asAnalyst("select * from quorate_views.appointment where id = 'n1'")).toBe(
    'n1|north|2500|invoiced|',
  );
  await expect(asAnalyst('table quorate_inbox.entries')).rejects.toThrow('permission denied');
});

test('a rejection reaches the caller of delivered', async () => {
  const { actors } = await quorate.open();
  await actors.appointment.at('a3').mark('cancelled');
  expect(Cancelled.from(await invoice('a3', 18).catch((error: unknown) => error))).toBeDefined();
});

test('the trigger marks the appointment of a paid invoice, and a role sends only through its function', async () => {
  const { actors } = await quorate.open();
  await invoice('a4', 19);
  await db.execute(sqlWith('create trigger'));
  await server.sql('create role billing; grant select, update on invoices to billing');
  await server.sql('set role billing', 'update invoices set paid = true where number = 19');
  await eventually(async () => expect(await actors.appointment.get('a4')).toMatchObject({ status: 'paid' }));
  const send = "select quorate_inbox.send('appointment', 'a4', 'mark', '[\"cancelled\"]')";
  await expect(server.sql('set role billing', send)).rejects.toThrow('permission denied');
  await server.sql(sqlWith('grant execute'), 'set role billing', send);
});
