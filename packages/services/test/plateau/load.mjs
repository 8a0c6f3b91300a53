/** Uses every service with a constant amount of live data. Names are never reused, so that a forgotten one shows. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { DurableActors, Files, Jobs, Kv, Locks, Workflows, workflowActorUrl } from '@quorate/services';
import { Database } from '@quorate/sql';
import { commandKind } from '../../dist/format/message.js';
import { passTickets } from './lists.mjs';
import { servePages } from './pages.mjs';
import room, { keptLines } from './room.mjs';
import ticket from './ticket.mjs';
import { leg, trip } from './trip.mjs';
import visitor from './visitor.mjs';

/** A busy machine must not fail a call or end a lease. */
export const patient = { timeoutMs: 300_000 };
const task = new URL('../actors/job-id.mjs', import.meta.url);
const waitingTask = new URL('./wait.mjs', import.meta.url);
const actor = new URL('./visitor.mjs', import.meta.url);
export const loadOptions = {
  stateMachines: {
    hosts: actor,
    guests: actor,
    rooms: new URL('./room.mjs', import.meta.url),
    tickets: new URL('./ticket.mjs', import.meta.url),
    trips: workflowActorUrl,
    legs: workflowActorUrl,
  },
  stopTimeoutMs: 120_000,
};
/** The log has to be compacted several times in each sixth of a run. */
export const smallLogs = { snapshotEveryBytes: 2 * 2 ** 20, segmentBytes: 2 ** 20 };
const note = 'n'.repeat(4_000);
/** It takes enough work to need a side thread, and its rows come in several pieces. */
const longQuery = 'select note, length(hex(zeroblob(400000 + id))) from notes';
/** Whether the round runs a job with a name. Such a job stays in the history, so it can be audited. */
export const namesJob = (round) => round % 4 === 1;
const fillTurns = 110;
const all = (length, call) => Promise.all(Array.from({ length }, (_, at) => call(at)));

/** Lets a fault allow a disk error for the `open` of a new client, without allowing it for every call. */
function markAsOpen(error) {
  if (error.code !== 'ERR_DISK_FAILED') throw error;
  throw Object.assign(new Error(error.message), { code: 'ERR_DISK_FAILED in open' });
}

/** Runs three nodes and the load in this process. */
export async function startLoad(directory, isLeaking) {
  const cluster = await Cluster.start({
    ...loadOptions,
    ...smallLogs,
    nodes: 3,
    storage: { directory, shared: true },
    electionTimeoutMs: [3_000, 6_000],
  });
  const load = await openLoad(cluster, { ttlMs: 120_000, hasFiles: true, client: { directory }, isLeaking });
  await load.prepare();
  return { ...load, stop: () => cluster.stop() };
}

/**
 * Several processes can take turns with the rounds, and a round that was interrupted can be repeated.
 * `client` has the options of `Cluster.connect`, unless this way to run has no clients. If the history of named jobs
 * is not filled, `namedJobBytes` has to be small, because it grows throughout the run. Only actors in rows have `views`.
 */
export async function openLoad(
  cluster,
  { ttlMs, hasFiles, client: clientOptions, isLeaking, namedJobBytes, views },
) {
  const leased = { ...patient, ttlMs };
  const [kv, locks] = [await Kv.open(cluster, patient), await Locks.open(cluster, leased)];
  const jobs = await Jobs.open(cluster, { ...leased, concurrency: 1 });
  const waitingJobs = await Jobs.open(cluster, { ...leased, work: ['waiting'], threads: false });
  const files = hasFiles ? await Files.open(cluster, leased) : undefined;
  const hosts = await DurableActors.open(cluster, 'hosts', visitor, { ...patient, jobs });
  const rooms = await DurableActors.open(cluster, 'rooms', room, patient);
  const tickets = await DurableActors.open(cluster, 'tickets', ticket, patient);
  const trips = await Workflows.open(cluster, 'trips', trip, leased);
  await Workflows.open(cluster, 'legs', leg, leased);
  const openPage = await servePages({ rooms, tickets }, trips, patient);
  const db = await Database.open(cluster, 'notes', patient);
  await db.run('create table if not exists notes (id integer primary key, note text)', [], patient);
  await db.run('create table if not exists archive (content blob)', [], patient);
  const leaked = [];
  let keys = 1e8 * process.pid;

  const putKeys = (count) =>
    all(count, (at) => kv.put(`expiring/${keys++}`, { at }, { ...patient, ttlMs: 1_000 }));

  async function moveFolder() {
    const [name] = await files.readdir('/folder', patient);
    await files.rename(`/folder/${name}`, `/folder/${Number(name) + 1}`, patient);
  }

  async function runJob(name, bytes = 16_384) {
    const id = await jobs.enqueue(task, new Uint8Array(bytes), { ...patient, id: name });
    await jobs.wait(id, patient);
    return id;
  }

  async function watch(store, id) {
    const lease = await store.lease(leased);
    await store.put(`watched/${id}`, id, { ...patient, lease });
    for await (const { type, cursor } of store.watch(`watched/${id}`, { initial: true })) {
      if (type === 'delete') return cursor;
      await lease.revoke(patient);
    }
  }

  function writeLocked(name) {
    const toggle = async (t) => ((await t.get(name)) === undefined ? t.put(name, 1) : t.delete(name));
    return locks.using(name, () => kv.transact(toggle, patient), patient);
  }

  async function visit(id) {
    await hosts.at(id, patient).invite(note.slice(0, 2_000));
    for await (const state of hosts.watch(id)) if (state?.isDone) break;
    await hosts.at(id, patient).leave();
  }

  async function postTwice(idempotencyKey) {
    const post = () => rooms.at('lobby', { ...patient, idempotencyKey }).post(note.slice(0, 500));
    assert.equal(await post(), await post());
  }

  /** Neither the holder of its key nor its absent room may leave anything behind. */
  async function transactTwice(idempotencyKey) {
    const ids = ['annex', 'annex count', `absent/${idempotencyKey}`];
    const post = () => rooms.transact(ids, { ...patient, idempotencyKey }).postCounted('hello');
    const [line, count] = await post();
    assert.deepEqual([count, ...(await post())], [line, line, line]);
  }

  /** @returns whether the task ran on an event loop */
  async function waitInJob(waitMs) {
    // Without `keepMs`, these small jobs would slowly replace the large ones with which `fill` has filled the history,
    // and the heap would grow until it held about 115,000 of them.
    const options = { ...patient, queue: 'waiting', keepMs: 60_000 };
    const id = await waitingJobs.enqueue(waitingTask, waitMs, options);
    const result = await waitingJobs.wait(id, patient);
    assert.equal(result.waitMs, waitMs);
    return result.isMainThread;
  }

  async function passFile(path, copies) {
    const text = `${path} ${note}`.repeat(copies);
    await files.writeFile(path, text, patient);
    assert.equal(await files.readFile(path, { ...patient, encoding: 'utf8' }), text);
    await files.rm(path, patient);
  }

  /** Every third trip is cancelled once it has booked, and has to be undone. */
  async function endTrip(id) {
    const run = trips.at(`${id}`, patient);
    if (id % 3 !== 0) {
      await run.notify('approval', id);
      return assert.equal(await run.result(), note.length + id);
    }
    while ((await trips.get(`${id}`, patient))?.status === 'running') await sleep(50);
    await run.cancel();
    assert.equal(await run.result().then(String, ({ code }) => code), 'ERR_ABORTED');
    const events = [];
    for await (const { type, name } of trips.history(`${id}`, patient)) events.push(`${type} ${name}`);
    assert.equal(events.filter((event) => /^completed undo.*book/.test(event)).length, 1, events.join(', '));
  }

  const steps = {
    keys: () => putKeys(50),
    locks: (id) => all(10, (at) => writeLocked(`${id}/${at % 5}`)),
    jobs: (id) =>
      id % 4 === 0
        ? jobs.run(task, id, patient)
        : namesJob(id)
          ? runJob(`round-${id}`, namedJobBytes)
          : runJob(),
    async waitingJobs(id) {
      if (id % 10 !== 3) return all(2, (at) => waitInJob(10 + at));
      // The workers with threads serve every queue, and may take all short tasks ahead. They hand long ones back.
      const ranOnEventLoop = await all(30, (at) => waitInJob(600 + at));
      assert.ok(ranOnEventLoop.includes(true), 'no worker on an event loop takes jobs');
    },
    async posts(id) {
      // A key of an interrupted round could expire between the two calls, so each process has its own.
      await all(10, (at) => (at < 7 ? postTwice : transactTwice)(`${process.pid}/${id}/${at}`));
      assert.ok((await rooms.at('lobby', patient).count()) <= keptLines);
    },
    pages: (id) => all(3, (at) => openPage(`${process.pid}-${id}-${at}`, id)),
    queries: (id) => passTickets(tickets, id, patient).then(() => views?.expectTickets(id)),
    actors: (id) => all(5, (at) => visit(`${id}/${at}`)),
    /** A later round ends each run and another removes it, so a run that a fault has lost is not started again. */
    async workflows(id) {
      await trips.at(`${id}`, patient).start(note);
      if (id > 1) await endTrip(id - 1);
      await trips.at(`${id - 2}`, patient).remove({ force: true });
    },
    async sql(id) {
      await db.run('insert or replace into notes values (?, ?)', [id, note.repeat(5)], patient);
      await db.transaction((tx) => tx.run(`delete from notes where id <= ${id - 20}`), patient);
      assert.equal((await db.query('select id from notes', [], patient)).length, Math.min(id, 20));
      // Abandoning a long stream ends its side thread.
      const text = id % 5 === 0 ? longQuery : 'select id from notes';
      for await (const _ of db.stream(text, [], patient)) if (id % 100 === 0) break;
    },
    smallFiles: (id) => hasFiles && all(5, (at) => passFile(`/small/${id}/${at}`, 1)),
    otherFiles: (id) => hasFiles && (id % 2 === 0 ? passFile(`/large/${id}`, 2) : moveFolder()),
    async clients(id) {
      if (id % 4 !== 2 || clientOptions === undefined) return watch(kv, id);
      const client = await Cluster.connect(clientOptions);
      try {
        await watch(await Kv.open(client, patient).catch(markAsOpen), id);
      } finally {
        if (!(isLeaking && id % 30 === 2)) await client.stop();
      }
    },
    async leak(id) {
      if (!isLeaking) return;
      leaked.push(new Array(1_000).fill(id));
      await hosts.at(`leaked/${id}`, patient).keep(note.repeat(3));
    },
  };

  return {
    jobs,
    /** One process calls this, before anything else. */
    prepare: () => hasFiles && all(100, (at) => files.writeFile(`/folder/0/${at}`, `${at}`, patient)),
    /**
     * Fills the histories that the rounds alone would take hours to fill, with the same kinds of data. Without `isWhole`
     * it omits those that the rounds hardly add to, because each restart of a process would have to load them.
     */
    async fill(pace, isWhole = true) {
      const [from, job, namedJob] = [await watch(kv, 0), await runJob(), await runJob('first')];
      const group = await cluster.openGroup('quorate-services', {
        ...patient,
        stateMachine: 'quorate-services',
      });
      for (let turn = 0; turn < fillTurns; turn++) {
        // The puts alone have to fill the history, because on a fast machine many keys have not expired at the end.
        await Promise.all([putKeys(1_000), all(20, () => runJob())]);
        if (hasFiles) {
          for (let move = 0; move < 5; move++) await moveFolder();
          await all(20, (at) => files.writeFile(`/replaced/${at}`, `${turn} ${at} ${note}`, patient));
        }
        await pace(turn);
        if (!isWhole) continue;
        // The sessions of clients that have left stay for an hour, up to 10,000 of them.
        await all(90, () => group.session().propose([commandKind.delete, 'absent', {}], patient));
        // The leader remembers 200,000 watched prefixes for keys, and as many for files.
        for (const history of ['kv', 'names'])
          await all(1_900, (at) =>
            group.query(['position', history, `gone/${1e8 + turn * 1_900 + at}`], patient),
          );
        // These rows exceed the caches of a node.
        await db.run('insert into archive values (zeroblob(500000))', [], patient);
      }
      await assert.rejects(kv.watch('', { from })[Symbol.asyncIterator]().next(), { code: 'ERR_COMPACTED' });
      await assert.rejects(jobs.wait(job, patient), { code: 'ERR_NOT_FOUND' });
      if (!isWhole) return;
      // Named and failed jobs share a larger bound. It is filled last, because it makes every snapshot expensive.
      for (let turn = 0; turn < 20; turn++) await all(20, (at) => runJob(`large-${turn}-${at}`, 2 ** 18));
      await assert.rejects(jobs.wait(namedJob, patient), { code: 'ERR_NOT_FOUND' });
    },
    /** @returns those of the rounds whose named job has completed */
    async completedJobs(rounds) {
      const found = await all(rounds.length, (at) => jobs.get(`round-${rounds[at]}`, patient));
      return rounds.filter((_, at) => found[at]?.state === 'completed');
    },
    runTransaction: () => db.transaction((tx) => tx.run('delete from notes where id < 0'), patient),
    removeJobs: (rounds) => all(rounds.length, (at) => jobs.remove(`round-${rounds[at]}`, patient)),
    /** @returns the paths that lack what `prepare` or `fill` wrote last. A round checks and removes its own files. */
    async lostFiles(isFilled) {
      if (!hasFiles) return [];
      const [folder] = await files.readdir('/folder', patient);
      const written = [
        ...(await all(100, (at) => [`/folder/${folder}/${at}`, `${at}`])),
        ...(await all(isFilled ? 20 : 0, (at) => [`/replaced/${at}`, `${fillTurns - 1} ${at} ${note}`])),
      ];
      const read = ([path]) => files.readFile(path, { ...patient, encoding: 'utf8' });
      const found = await Promise.allSettled(written.map(read));
      return written.filter(([, text], at) => found[at].value !== text).map(([path]) => path);
    },
    /** Resolves when all its work is done, so that a slow machine builds up no backlog. */
    async round(id) {
      const running = Object.values(steps).map((step) => step(id));
      await Promise.allSettled(running);
      await Promise.all(running);
    },
  };
}
