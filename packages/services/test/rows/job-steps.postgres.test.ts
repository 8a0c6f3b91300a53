/** A handler's commit numbers its jobs and returns them to the relay, whose commit the worker's take then shares. */
import { readFileSync } from 'node:fs';
import type { PostgresOptions } from '@quorate/cluster';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startClerks } from './clerks.ts';
import {
  eventually,
  installForRole,
  makeSynchronous,
  onRows,
  patient,
  type RealPostgres,
  Site,
  until,
} from './site.ts';

const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('fsync=off', 'max_connections=100');
});
afterAll(() => shared[Symbol.asyncDispose]());

type App = Awaited<ReturnType<typeof start>>;
type Reply = { readonly ok: boolean; readonly value: [input: unknown, jobId: string] };

/** The name of the routine that reads jobs, as a parameter of a statement after its length. */
const reading = '\0\x04jobs';
/** Only a commit that is asked to take the steps has this field. */
const steps = '"jobSteps"';

async function start(site: Site, postgres: PostgresOptions, relays = true) {
  const app = await startClerks(site, postgres, ['account'], { relays });
  const at = (id: string) => app.actors.at(id, patient);
  /** Waits for so many replies. */
  async function heard(id: string, count: number): Promise<Reply[]> {
    for await (const state of app.actors.watch(id))
      if (state && state.heard.length >= count) return state.heard as Reply[];
    throw new Error('the watch has ended');
  }
  return { ...app, at, heard };
}

/** The relay then waits for the next job, and the outbox exists. */
async function startIdle(site: Site, target: RealPostgres, schema: string) {
  const address = await site.address(target);
  const app = await start(site, onRows(address, { schema }));
  let count = 0;
  const order = () => Promise.all([app.at('first').order(null), app.heard('first', ++count)]);
  await eventually(async () => expect(await address.countSent(steps, order)).toBe(1));
  await untilDone(target, schema);
  return { ...app, address };
}

const untilDone = (target: RealPostgres, schema: string) =>
  until(target, `count(*) = 0 FROM ${schema}.actor_jobs WHERE id IS NOT NULL`);
const numberOf = ({ value }: Reply): number => Number(value[1].split('-').at(-1));

/** No further reply can come, because no job and no message remains. @returns the inputs in the order of their numbers */
async function finalInputs(app: App, target: RealPostgres, schema: string): Promise<unknown[]> {
  await untilDone(target, schema);
  await until(target, `count(*) = 0 FROM ${schema}.actor_messages WHERE lane IS NOT NULL`);
  const replies = await app.heard('ada', 1);
  return replies.toSorted((one, other) => numberOf(one) - numberOf(other)).map(({ value }) => value[0]);
}

describe.concurrent('a commit that numbers its jobs', { timeout: 240_000 }, () => {
  test('keeps the order of jobs that take the other way, and loses none with its answer', async () => {
    await using site = new Site();
    const schema = 'mixed';
    const app = await startIdle(site, server, schema);
    const plain = await start(site, onRows(server, { schema }), false);
    for (let input = 0; input < 9; input += 3) {
      await plain.at('ada').order(input);
      await app.at('ada').order(input + 1);
      await app.heard('ada', input + 2);
      app.address.loseAnswerTo(steps);
      await app.at('ada').order(input + 2);
    }
    expect(await finalInputs(app, server, schema)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  });

  test.for([
    ['numbered', steps],
    ['settled', '"settled":[{'],
  ] as const)(
    'leaves a job to another instance if its own is cut off once it has %s it',
    async ([schema, text]) => {
      await using site = new Site();
      const app = await startIdle(site, server, schema);
      const held = app.address.holdAnswerTo(text);
      const ordered = app.at('ada').order('once');
      await held;
      const isStored = schema === 'numbered' ? 'stage = 1' : 'stage = 2 AND reply IS NULL';
      await until(server, `count(*) = 1 FROM ${schema}.actor_jobs WHERE id = 'ada' AND ${isStored}`);
      app.address.leadTo(undefined);
      const other = await start(site, onRows(server, { schema }));
      await other.heard('ada', 1);
      app.address.leadTo(server);
      await ordered;
      expect(await finalInputs(other, server, schema)).toEqual(['once']);
    },
  );

  test('counts once through a synchronous fail-over before its answer', async () => {
    await using site = new Site();
    const primary = await site.server();
    await installForRole(primary);
    const standby = site.own(await primary.startStandby(primary));
    await makeSynchronous(primary);
    const app = await startIdle(site, primary, 'quorate');
    void app.address.holdAnswerTo(steps);
    const ordered = app.at('ada').order('before');
    await until(standby, "count(*) = 1 FROM quorate.actor_jobs WHERE id = 'ada' AND stage = 1");
    await primary.crash().then(() => standby.promote());
    app.address.leadTo(standby);
    await ordered;
    await app.at('ada').order('after');
    expect(await finalInputs(app, standby, 'quorate')).toEqual(['before', 'after']);
  });

  test('gives no number again after a break', async () => {
    await using site = new Site();
    const schema = 'broken';
    const before = await startIdle(site, server, schema);
    // The outbox goes back, and the queues do not.
    await server.sql(
      'UPDATE broken.actor_outboxes SET last = 0, relayed = 0 WHERE last > 0',
      "DELETE FROM broken.actor_commits WHERE writer <> ''",
    );
    await expect(before.at('any').open()).rejects.toMatchObject({ code: 'ERR_STATE_DIVERGED' });
    await before.cluster.stop();
    const address = await site.address(server);
    // The relay waits from its first read on.
    const isWaiting = address.holdAnswerTo('"wantsWaiting":true');
    const started = start(site, onRows(address, { schema }));
    (await isWaiting)();
    const app = await started;
    expect(await address.countSent(steps, () => app.at('ada').order('again'))).toBeGreaterThan(0);
    expect(await finalInputs(app, server, schema)).toEqual(['again']);
  });

  test('passes over a locked outbox, so a settle may wait for the lane that it holds', async () => {
    await using site = new Site();
    const schema = 'locked';
    const app = await startIdle(site, server, schema);
    const [staller, settler] = [await site.session(server), await site.session(server)];
    await server.sql(
      'CREATE FUNCTION locked.stall() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS $$ BEGIN PERFORM pg_advisory_xact_lock(7); RETURN NULL; END $$',
      'CREATE TRIGGER stall AFTER DELETE ON locked.actor_lanes FOR EACH ROW EXECUTE FUNCTION locked.stall()',
    );
    await staller.query('BEGIN; SELECT pg_advisory_xact_lock(7)');
    await app.at('sender').post('account', 'ada', 'orderUnawaited');
    await until(
      server,
      "count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND objid = 7 AND NOT granted",
    );
    // These are the locks of `actor_move_jobs_1`, in its order.
    await settler.query('BEGIN ISOLATION LEVEL READ COMMITTED; SELECT FROM locked.actor_outboxes FOR UPDATE');
    const hasLane = settler.query("SELECT FROM locked.actor_lanes WHERE id = 'ada' FOR UPDATE");
    await staller.query('COMMIT');
    await hasLane;
    await until(server, "count(*) = 1 FROM locked.actor_jobs WHERE id = 'ada' AND stage = 0");
    await settler.query('COMMIT');
    await untilDone(server, schema);
    expect(server.log.filter((line) => line.includes('deadlock detected'))).toEqual([]);
  });

  test('leaves them to the relay on the routines of revision 4', async () => {
    await using site = new Site();
    const schema = 'older';
    const dump = readFileSync(new URL('./jobs-0.9.0.sql', import.meta.url), 'utf8');
    await installForRole(
      server,
      schema,
      dump.replaceAll('quorate.', 'older.').replace(/(SCHEMA |")quorate/g, '$1older'),
    );
    const address = await site.address(server);
    const app = await start(site, onRows(address, { schema, prefix: '/steps' }));
    for (const count of [1, 2, 3]) {
      const order = () => Promise.all([app.at('ada').order(count), app.heard('ada', count)]);
      expect(await address.countSent(reading, order)).toBeGreaterThan(0);
    }
    expect((await app.heard('ada', 3)).map(numberOf)).toEqual([1, 2, 3]);
    expect(app.warnings.join()).toContain('routines');
  });
});

describe('a take that shares the commit of the relay', () => {
  const site = new Site();
  let app: Awaited<ReturnType<typeof startIdle>>;
  beforeAll(async () => {
    app = await startIdle(site, server, 'taken');
  });
  afterAll(() => site[Symbol.asyncDispose]());
  const jobs = () => app.jobs ?? expect.unreachable();

  /** The relay and the worker keep the order, so the take of the first job has been refused when this returns. */
  async function expectHeldBack(queue: string, options: object = {}): Promise<string> {
    await app.at(queue).orderWith('held', { queue, ...options });
    await app.at(`behind ${queue}`).order(null);
    await app.heard(`behind ${queue}`, 1);
    const held = [];
    for await (const job of jobs().list({ queue })) if (job.attempts === 0) held.push(job.id);
    expect(held).toHaveLength(1);
    return held[0] as string;
  }

  test('leaves two writes to the log before the reply: that one, and the report', async () => {
    let count = 0;
    const order = () => Promise.all([app.at('lone').order(null), app.heard('lone', ++count)]);
    const commits = async (): Promise<number> => {
      await untilDone(server, 'taken');
      return app.address.countSent('"put"', order);
    };
    await expect.poll(commits, { timeout: patient.timeoutMs }).toBe(2);
  });

  test('respects a pause, a delay and a cancellation', async () => {
    await jobs().configure('paused', { paused: true });
    await expectHeldBack('paused');
    await jobs().configure('paused', { paused: false });
    expect(await app.heard('paused', 1)).toMatchObject([{ ok: true }]);
    await jobs().cancel(await expectHeldBack('delayed', { delayMs: 3_600_000 }));
    expect(await app.heard('delayed', 1)).toMatchObject([{ ok: false }]);
  });

  test('respects a rate limit', async () => {
    await jobs().configure('rated', { rateLimit: { max: 1, perMs: 3_600_000 } });
    await app.at('rated').orderWith('first', { queue: 'rated' });
    await app.heard('rated', 1);
    await expectHeldBack('rated');
  });

  test('respects the concurrency of a queue', async () => {
    await jobs().configure('narrow', { concurrency: 1 });
    const id = await jobs().enqueue(new URL('./modules/endless-task.mjs', import.meta.url), null, {
      queue: 'narrow',
    });
    await eventually(async () => expect(await jobs().get(id)).toMatchObject({ attempts: 1 }));
    await expectHeldBack('narrow');
    await jobs().cancel(id);
    expect(await app.heard('narrow', 1)).toMatchObject([{ ok: true }]);
  });
});
