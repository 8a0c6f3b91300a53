/** A queue for mail, as the guide to jobs builds it. The comments show what it prints. */
import { embed } from 'quorate/embed';
import { Kv } from 'quorate/services';
import mail from './actors/mail.ts';

const quorate = embed({ tasks: { mail }, jobs: { threads: false }, storage: { directory: './jobs-data' } });
const { cluster, jobs, tasks } = await quorate.open();

const id = await jobs.enqueue(tasks.mail, { to: 'ada@example.com' }, { queue: 'mail' });
console.log(await jobs.wait(id)); // sent to ada@example.com

const options = { queue: 'mail', attemptTimeoutMs: 30_000 };
await jobs.enqueue(tasks.mail, { to: 'ada@example.com' }, { ...options, id: 'invoice-17' });

await jobs.wait(await jobs.enqueue(tasks.mail, { to: 'alan' }, options)).catch((error) => {
  console.log(error.code, error.cause.message); // ERR_TASK_FAILED alan is not an address
});

for await (const job of jobs.list({ queue: 'mail', state: 'failed' })) {
  console.log(job.state, job.attempts); // failed 1
  await jobs.remove(job.id);
}

const kv = await Kv.open(cluster);
const welcome = await kv.transact(async (t) => {
  t.put('users/grace', { email: 'grace@example.com' });
  return jobs.enqueue(tasks.mail, { to: 'grace@example.com' }, { ...options, transaction: t });
});
await jobs.wait(welcome);
console.log((await kv.get('mailed/grace@example.com'))?.value); // true

await jobs.configure('mail', { concurrency: 5, rateLimit: { max: 100, perMs: 60_000 } });

await jobs.enqueue(tasks.mail, { to: 'grace@example.com' }, { ...options, delayMs: 86_400_000 });

const weekdays = { cron: '0 9 * * MON-FRI', timezone: 'Europe/Berlin' };
await jobs.schedule('digest', tasks.mail, { to: 'team@example.com' }, { ...options, ...weekdays });
console.log((await jobs.schedules())[0]?.name); // digest

console.log(await jobs.run(tasks.mail, { to: 'edsger@example.com' })); // sent to edsger@example.com

const readers = Array.from({ length: 200 }, (_, at) => ({ to: `reader${at}@example.com` }));
const receipts: string[] = [];
for await (const receipt of jobs.map(tasks.mail, readers)) receipts.push(receipt);
console.log(receipts.at(-1)); // sent to reader199@example.com

await kv.close();
await quorate.close();
