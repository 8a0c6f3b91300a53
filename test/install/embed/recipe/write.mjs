/**
 * Writes `data-0.6.0` as an app of that release does. Copy this folder, install the tarball of 0.6.0 there, and run this
 * file in it with a clock that is behind, so that everything is due when a test opens the data.
 */
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Cluster } from 'quorate';
import { DurableActors, Jobs } from 'quorate/services';
import user from './actors/user.mjs';

const cluster = await Cluster.start({
  stateMachines: { user: pathToFileURL('actors/user.mjs') },
  storage: { directory: 'data-0.6.0' },
  nodes: 1,
  segmentBytes: 4_096,
});
const patient = { timeoutMs: 60_000 };
const jobs = await Jobs.open(cluster, { work: [], ...patient });
const users = await DurableActors.open(cluster, 'user', user, { jobs, ...patient });
const greet = pathToFileURL('actors/greet.mjs');
await jobs.enqueue(greet, 'Ann', { id: 'waiting' });
await jobs.enqueue(greet, 'Bob', { id: 'delayed', delayMs: 3_600_000 });
await jobs.schedule('daily', greet, 'everyone', { everyMs: 86_400_000 });
await users.at('Cy').signUp();
await users.at('Di').remindIn(3_600_000);
while ((await jobs.queues())[0].waiting < 2) await setTimeout(50);

// This job stays in the outbox of its actor.
await users.close();
await (await DurableActors.open(cluster, 'user', user, patient)).at('Ed').signUp();
await cluster.stop();
