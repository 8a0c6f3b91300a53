/** A URL that has the types of its task. The comment shows what it prints. */
import { Cluster } from 'quorate';
import { Jobs, type TaskUrl } from 'quorate/services';
import type task from './send-mail.ts';

await using cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
await using jobs = await Jobs.open(cluster, { threads: false });

const sendMail: TaskUrl<typeof task> = new URL('./send-mail.js', import.meta.url);
const receipt = await jobs.run(sendMail, { to: 'ada@example.com' });
console.log(receipt.toUpperCase()); // SENT TO ADA@EXAMPLE.COM
