/** A queue for mail: jobs that commit with the app's data, limits, a failed job and a schedule. */
import { Cluster } from 'quorate';
import { Jobs, Kv } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
await using jobs = await Jobs.open(cluster);
const sendMail = new URL('./send-mail.js', import.meta.url);

const id = await jobs.enqueue(
  sendMail,
  { to: 'ada@example.com' },
  { queue: 'mail', attemptTimeoutMs: 30_000 },
);
console.log(await jobs.wait(id));

await using kv = await Kv.open(cluster);
const welcome = await kv.transact(async (t) => {
  t.put('users/grace', { email: 'grace@example.com' });
  return jobs.enqueue(sendMail, { to: 'grace@example.com' }, { queue: 'mail', transaction: t });
});
console.log(await jobs.wait(welcome));

await jobs.configure('mail', { concurrency: 5, rateLimit: { max: 100, perMs: 60_000 } });

await jobs.wait(await jobs.enqueue(sendMail, { to: 'alan' }, { queue: 'mail' })).catch(() => undefined);

for await (const job of jobs.list({ queue: 'mail', state: 'failed' })) {
  console.log(job.error?.message);
  await jobs.remove(job.id);
}

await jobs.schedule(
  'digest',
  sendMail,
  { to: 'team@example.com' },
  { cron: '0 9 * * MON-FRI', timezone: 'Europe/Berlin' },
);

await using worker = await Jobs.open(cluster, { work: ['mail'], concurrency: 4 });

console.log((await worker.schedules()).map(({ name }) => name).join());
