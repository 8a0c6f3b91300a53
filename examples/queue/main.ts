/** A queue for mail, as the guide to jobs builds it. The comments show what it prints. */
import { Cluster } from 'quorate';
import { defineTask, Jobs, Kv } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
await using jobs = await Jobs.open(cluster, { threads: false });
const sendMail = new URL('./send-mail.js', import.meta.url);

const id = await jobs.enqueue(sendMail, { to: 'ada@example.com' }, { queue: 'mail' });
console.log(await jobs.wait(id)); // sent to ada@example.com

const mail = { queue: 'mail', attemptTimeoutMs: 30_000 };
await jobs.enqueue(sendMail, { to: 'ada@example.com' }, { ...mail, id: 'invoice-17' });

await jobs.wait(await jobs.enqueue(sendMail, { to: 'alan' }, mail)).catch((error) => {
  console.log(error.code, error.cause.message); // ERR_TASK_FAILED alan is not an address
});

for await (const job of jobs.list({ queue: 'mail', state: 'failed' })) {
  console.log(job.state, job.attempts); // failed 1
  await jobs.remove(job.id);
}

await using kv = await Kv.open(cluster);
const welcome = await kv.transact(async (t) => {
  t.put('users/grace', { email: 'grace@example.com' });
  return jobs.enqueue(sendMail, { to: 'grace@example.com' }, { ...mail, transaction: t });
});
await jobs.wait(welcome);
console.log((await kv.get('mailed/grace@example.com'))?.value); // true

await jobs.configure('mail', { concurrency: 5, rateLimit: { max: 100, perMs: 60_000 } });

await jobs.enqueue(sendMail, { to: 'grace@example.com' }, { ...mail, delayMs: 86_400_000 });

const weekdays = { cron: '0 9 * * MON-FRI', timezone: 'Europe/Berlin' };
await jobs.schedule('digest', sendMail, { to: 'team@example.com' }, { ...mail, ...weekdays });
console.log((await jobs.schedules())[0]?.name); // digest

console.log(await jobs.run(sendMail, { to: 'edsger@example.com' })); // sent to edsger@example.com

const readers = Array.from({ length: 200 }, (_, at) => ({ to: `reader${at}@example.com` }));
const receipts: string[] = [];
for await (const receipt of jobs.map<string>(sendMail, readers)) receipts.push(receipt);
console.log(receipts.at(-1)); // sent to reader199@example.com

await jobs.close();

await using _mailer = await Jobs.open(cluster, { work: ['mail'], threads: false, concurrency: 500 });
await using _renderer = await Jobs.open(cluster, { work: ['reports'], concurrency: 4, heapMiB: 256 });

await using preview = await Jobs.open(cluster, {
  work: ['default'],
  threads: false,
  modules: { [sendMail.href]: defineTask(({ to }: { to: string }) => `would send to ${to}`) },
});
console.log(await preview.run(sendMail, { to: 'ada@example.com' })); // would send to ada@example.com
