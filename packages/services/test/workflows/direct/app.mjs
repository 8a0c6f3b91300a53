/**
 * A process with a saga, in this release or another. `apps.ts` calls its functions by messages, and reads its log. It can
 * hold each run at another commit, so that one fault hits the saga at all its commits at once.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { EventEmitter, once } from 'node:events';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const load = (entry) =>
  import(pathToFileURL(createRequire(`${process.argv[2]}/package.json`).resolve(entry)).href);
const { Cluster } = await load('quorate');
const { DurableActors, defineWorkflow, NonRetryableError, Workflows, workflowActorUrl } =
  await load('quorate/services');

const patient = { timeoutMs: 100_000 };
const print = (event, fields) => console.log(JSON.stringify({ event, ...fields }));
const warn = (_, message) => print('warning', { message });
const log = { debug() {}, info() {}, warn, error: warn };
const request = new AsyncLocalStorage();
const events = new EventEmitter().setMaxListeners(0);
/** By the id of a run, the methods that it has called, and where it is to be held. */
const watched = new Map();
const heldAnswers = [];
/** Only the process that has started a run keeps it in its first step. */
const longSteps = new Map();
let cluster;
let client;
let worker;

async function attempt({ key, signal }, id, what) {
  print('attempt', { id, what, key, request: request.getStore() });
  const long = longSteps.get(id);
  longSteps.delete(id);
  await long?.(signal);
  if (what === 'book car') throw new NonRetryableError('no car is left');
}

const trip = defineWorkflow({
  steps: {
    book: {
      run: (context, id, what) => attempt(context, id, `book ${what}`),
      undo: (context, id, what) => attempt(context, id, `unbook ${what}`),
    },
    mail: (context, id) => attempt(context, id, 'mail'),
  },
  async run({ id, steps, waitFor }, kind) {
    if (kind === 'empty') return;
    await steps.book(id, 'flight');
    await steps.mail(id);
    if (kind === 'short') return;
    await waitFor('paid');
    await steps.book(id, 'hotel');
    await steps.book(id, 'car');
  },
});

/** Every commit of a run is a call of its actor. */
const { at } = DurableActors.prototype;
DurableActors.prototype.at = function (id, options) {
  const [actor, run] = [at.call(this, id, options), watched.get(id)];
  if (run === undefined) return actor;
  const callOf = (method) => (method === 'renew' ? actor.renew : commit.bind(null, id, run, actor, method));
  return new Proxy({}, { get: (_, method) => callOf(method) });
};

async function commit(id, run, actor, method, ...args) {
  // If its lease ends before the fault, the job must not take the run past its point.
  if (run.resumed !== undefined) await run.resumed;
  const send = () => actor[method](...args);
  // A run that has left its direct turns would never reach its point.
  const isAstray = run.commit !== undefined && ['start', 'notify', 'begin', 'giveBack'].includes(method);
  const isAtPoint = run.commits.push(method) - 1 === run.commit;
  const isHeld = run.resumed === undefined && (isAtPoint || isAstray);
  const answer = await (isHeld ? hold(id, run, send) : send());
  events.emit(`${method} ${id}`);
  return answer;
}

/** All runs first wait before their commits, because nothing renews a lease while the answer of `take` is held back. */
async function hold(id, run, send) {
  const { moment, commits } = run;
  const resumed = once(events, 'resume');
  run.resumed = resumed;
  // A late `take` gets no turn, and a `finish` that has succeeded needs no `release`.
  run.isInTurn = commits.at(-1) !== (moment === 'before' ? 'take' : 'finish');
  print('held', { id, commits });
  if (moment === 'before') return resumed.then(send);
  const answer = once(events, 'commit').then(send);
  heldAnswers.push(answer);
  return resumed.then(() => answer);
}

async function play(id, run) {
  watched.set(id, run);
  const paused = once(events, `release ${id}`);
  await request.run(`start ${id}`, () => worker.at(id, patient).start('saga'));
  await paused;
  await request.run(`notify ${id}`, () => worker.at(id, patient).notify('paid'));
}

const startLong = (id, step) => longSteps.set(id, step) && worker.at(id, patient).start('short');

const functions = {
  async join(options) {
    const stateMachines = { trip: workflowActorUrl };
    cluster = await (options.storage === undefined
      ? Cluster.connect({ ...options, ...patient, log })
      : Cluster.start({ ...options, stateMachines, log, startTimeoutMs: patient.timeoutMs }));
    client = await Workflows.open(cluster, 'trip', trip, { ...patient, work: false });
  },
  async work(options) {
    worker = await Workflows.open(cluster, 'trip', trip, { ...patient, ...options });
  },
  call: (method, id, ...args) => client.at(id, patient)[method](...args),
  append: (id, idempotencyKey, value) => client.at(id, { ...patient, idempotencyKey }).append('tip', value),
  async ends(ids) {
    await Promise.allSettled(ids.map((id) => client.at(id, patient).result()));
    return Promise.all(ids.map(async (id) => (await client.get(id, patient))?.status));
  },
  async areDirect(ids) {
    const runs = await DurableActors.open(cluster, 'trip', (await import(workflowActorUrl)).default, patient);
    const states = await Promise.all(ids.map((id) => runs.get(id, patient)));
    return states.map(({ direct, turn }) => direct !== undefined && turn === 1);
  },

  async rehearse(id) {
    const run = { commits: [] };
    watched.set(id, run);
    await worker.at(id, patient).start('saga');
    // A direct turn gets its notice only when it has ended, and a job may run in another process.
    while ((await client.get(id, patient)).status !== 'waiting') await sleep(50);
    await worker.at(id, patient).notify('paid');
    await functions.ends([id]);
    return run.commits;
  },
  async hold(points) {
    for (const { id, ...point } of points) play(id, { ...point, commits: [] }).catch(() => undefined);
  },
  async commit() {
    events.emit('commit');
    await Promise.all(heldAnswers);
  },
  /** A worker that is closing begins no step anyway, so this waits until each turn has ended by itself. */
  async resume() {
    const turns = [...watched].filter(([, run]) => run.isInTurn);
    events.emit('resume');
    // After a late answer to `take`, a worker that has not reconnected within a second gives the turn back.
    const endOf = (id) => Promise.race([once(events, `release ${id}`), once(events, `giveBack ${id}`)]);
    await Promise.all(turns.map(([id]) => endOf(id)));
  },

  async startLong(ids) {
    await Promise.all(ids.map((id) => startLong(id, (signal) => once(events, 'finish', { signal }))));
  },
  finishSteps: async () => void events.emit('finish'),
  startBlocking: (id, file) =>
    startLong(id, async () => {
      await sleep(100);
      while (!existsSync(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    }),

  /**
   * Each wave is larger than the last, until a start has to wait for so long, however fast the machine is. On a fast one
   * the limits on outstanding calls and on jobs come first, and then the burst is as large as it can be.
   */
  async burst(waitMs) {
    let isFull = false;
    const noteLimit = (error) => {
      if (error.code !== 'ERR_OVERLOADED' && !error.message.includes('too many jobs')) throw error;
      isFull = true;
    };
    for (let size = 500, wave = 0; !isFull; wave++) {
      const starts = [];
      while (starts.length < size && !isFull) {
        const run = (worker ?? client).at(`${process.pid} ${wave} ${starts.length}`, patient);
        starts.push(run.start('empty').catch(noteLimit));
        if (starts.length % 250 === 0) await nextTurn();
      }
      const sentAtMs = performance.now();
      await Promise.all(starts);
      const tookMs = performance.now() - sentAtMs;
      if (tookMs > waitMs) return;
      size *= Math.min(8, (1.5 * waitMs) / tookMs);
    }
  },

  /** The held runs resume when the worker has begun to close. */
  async close(drainMs) {
    await Promise.all([worker.close({ drainMs, ...patient }), events.emit('resume')]);
  },
  async stop() {
    await Promise.all([cluster.stop(), events.emit('resume')]);
  },
};

process.once('disconnect', () => process.exit(1));
process.on('message', ({ id, name, given }) =>
  functions[name](...given).then(
    (result) => process.send({ id, result }),
    ({ code, message, stack }) => process.send({ id, error: { code, message: code ? message : stack } }),
  ),
);
