/** The code of docs/guides/sql.md. */
import { embed } from 'quorate/embed';
import { Database } from 'quorate/sql';
import receipt from './actors/receipt.ts';
import seats from './actors/seats.ts';

const quorate = embed({ stateMachines: { seats }, tasks: { receipt }, storage: { directory: './sql-data' } });

const { cluster } = await quorate.open();
const db = await Database.open(cluster, 'shop');
await db.run('create table if not exists users (id integer primary key, name text, credit integer)');
const { lastId } = await db.run('insert into users (name, credit) values (?, ?)', ['Ann', 10]);
await db.batch([
  ['update users set credit = credit - ? where id = ?', 3, lastId],
  ['insert into users (name, credit) values (?, ?)', 'Bob', 3],
]);
console.log(await db.query('select credit from users where id = ?', [lastId])); // [ { credit: 7 } ]
for await (const { name } of db.stream('select distinct name from users')) console.log(name);

await db.run('create table if not exists outbox (id text primary key, recipient text)');
await db.transaction(async (tx) => {
  const [user] = await tx.query<{ credit: number }>('select credit from users where id = ?', [lastId]);
  if (user === undefined || user.credit < 5) throw new Error('not enough credit');
  await tx.run('update users set credit = ? where id = ?', [user.credit - 5, lastId]);
  await tx.run('insert into outbox (id, recipient) values (?, ?)', [crypto.randomUUID(), 'Ann']);
});
const [pending] = await db.query<{ id: string }>('select id from outbox');

const { jobs, tasks } = await quorate.open();
for (const row of await db.query<{ id: string; recipient: string }>('select * from outbox limit 100')) {
  await jobs.enqueue(tasks.receipt, row.recipient, { id: row.id });
  await db.run('delete from outbox where id = ?', [row.id]);
}
if (pending !== undefined) console.log(await jobs.wait(pending.id)); // a receipt for Ann

await db.run('create index if not exists by_name on users (name)', [], {
  limits: { work: 20, memoryMiB: 256 },
});

const hall = await cluster.openGroup<typeof seats>('hall', { stateMachine: 'seats' });
console.log(await hall.propose({ seat: 7, name: 'Ann' }), await hall.query(7)); // true Ann

await quorate.close();
