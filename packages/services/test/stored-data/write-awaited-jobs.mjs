/**
 * From 0.6.0 on, each release writes the folder `jobs-RELEASE` with this, and with a URL the tables of
 * `../rows/jobs-RELEASE.sql`. That is the output of `pg_dump --inserts --no-owner`, without comments and commands of psql.
 * The clock is set back, so that the short delays have passed for every reader:
 *
 *     node --require ./yesterday.cjs write-awaited-jobs.mjs RELEASE [URL]
 *
 * There are two parts, which on disk are the snapshot and the log. Each has suspects, and an actor that awaits jobs at
 * every stage. From version 9 of the services on, each also has a job that has thrown, and one that has lost too many workers.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DurableActors, Jobs, servicesGroupName } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import clerk from './clerk.mjs';
import { writer } from './release-task.mjs';

const [release, url] = process.argv.slice(2);
const directory = join(import.meta.dirname, `jobs-${release}`);
const place = url
  ? { storage: { postgres: { url, actors: 'rows' } } }
  : { nodes: 1, storage: { directory }, segmentBytes: 131_072 };
const clerkModule = new URL('./clerk.mjs', import.meta.url);
const task = new URL('./release-task.mjs', import.meta.url);
const patient = { timeoutMs: 600_000 };
const kind = { grant: 3, workApart: 65, workBeside: 66 };
const hourMs = 3_600_000;
// From version 8 on, a ninth loss calls for a trial, which would hold back the suspects of the second part.
const [version, lossesMax] = { '0.6.0': [7, 11], '0.7.0': [8, 8], '0.8.0': [9, 8] }[release] ?? [10, 8];
writer.release = release;

async function until(condition) {
  while (!(await condition())) await sleep(10);
}

async function write(part) {
  const cluster = await Cluster.start({
    ...place,
    stateMachines: { [part]: clerkModule, snapshot: clerkModule },
  });
  const jobs = await Jobs.open(cluster, { ...patient, threads: false, work: [] });
  const root = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
  await until(async () => (await root.followVersion(version)) >= version);
  /** Takes the jobs of a queue as a worker does that dies at once. */
  const take = async (queues, ttlMs) => {
    const asked = [await root.propose([kind.grant, ttlMs]), [], 9, 9, queues, [], 99];
    return root.propose(version === 7 ? [kind.workApart, ...asked, true] : [kind.workBeside, ...asked, null]);
  };

  if (version >= 9) {
    const kept = (id) => ({ ...patient, id, queue: id, keepMs: 876_000 * hourMs });
    const [thrown, deadly] = [`${part}-thrown`, `${part}-deadly`];
    await jobs.enqueue(task, 'throw', kept(thrown));
    const working = await Jobs.open(cluster, { ...patient, threads: false, work: [thrown] });
    await assert.rejects(jobs.wait(thrown, patient), /declined/);
    await working.close();
    await jobs.enqueue(task, 'return', kept(deadly));
    while ((await jobs.get(deadly, patient)).state !== 'failed') {
      await take([deadly], 500);
      await sleep(700);
    }
  }

  // Each queue has two jobs, so that neither is ever alone under its lease.
  await Promise.all(
    [1, 2, 5, 6, 7, lossesMax].map(async (losses) => {
      const queue = `${part}-lost-${losses}`;
      for (const id of [`${queue}-a`, `${queue}-b`])
        await jobs.enqueue(task, 'return', { ...patient, id, queue });
      for (let lost = 0; lost < losses; lost++) {
        await take([queue], 200);
        await root.query(['readyJobs', [queue]], { wait: true });
      }
    }),
  );

  const relaying = await DurableActors.open(cluster, part, clerk, { ...patient, jobs });
  const delays = { delayed: hourMs, distant: 876_000 * hourMs, running: 0, completed: 0, cancelled: 0 };
  for (const [stage, delayMs] of Object.entries(delays))
    await relaying.at('ada', patient).order(stage, { queue: `${part}-${stage}`, delayMs });
  const ids = (await relaying.pending('ada', patient)).jobs.map(({ id }) => id);
  for (const id of ids) await until(() => jobs.get(id, patient));
  // The relay records in a later write that the jobs have reached their queues.
  await sleep(1_500);
  await relaying.close();

  // Without a relay, no outcome reaches the actor and no job leaves its outbox.
  await jobs.cancel(ids[4], patient);
  const working = await Jobs.open(cluster, { ...patient, threads: false, work: [`${part}-completed`] });
  await jobs.wait(ids[3], patient);
  await working.close();
  const actors = await DurableActors.open(cluster, part, clerk, patient);
  await actors.at('ada', patient).order('unsent', { queue: `${part}-unsent` });
  await take([`${part}-running`, `${part}-lost-6`], 2_000);
  for await (const { id, queue, state, attempts } of jobs.list()) console.log(id, queue, state, attempts);
  return cluster;
}

const snapshots = () => (url ? [] : readdirSync(join(directory, 'a', 'snapshots')));
await (await write('snapshot')).stop();
const first = snapshots();
const cluster = await write('log');
// On a busy machine, the preload `few-snapshots.cjs` prevents this.
assert.deepEqual(snapshots(), first, 'slow commands have caused another snapshot');
// Stopping a cluster on disk would write another snapshot. The lock files that remain are not stored.
if (url) await cluster.stop();
process.exit();
