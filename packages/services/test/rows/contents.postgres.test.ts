/** What the guide and the reference promise of messages, jobs and collections, on the log and on rows, through a pooler. */
import * as otel from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import type { PostgresOptions } from '@quorate/cluster';
import { seededRandom } from '@quorate/core';
import { DurableActors, enableTracing, Jobs } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { QueueClient } from '../../dist/jobs/queue/queue-client.js';
import { type ProgramRun, replay } from '../actors/collection-model.ts';
import { Hold } from '../intercept.ts';
import clerk from './modules/clerk.mjs';
import { onRows, patient, type RealPostgres, Site, times, until, urlOf } from './site.ts';

const module = new URL('./modules/clerk.mjs', import.meta.url);
const site = new Site();
const spans = new InMemorySpanExporter();
let server: RealPostgres;
let pooler: { readonly port: number };
let storage: PostgresOptions;
let apps: Awaited<ReturnType<typeof start>>[] = [];

beforeAll(async () => {
  new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(spans)] }).register();
  server = await site.server('fsync=off');
  pooler = await server.startPooler();
});
afterAll(() => site[Symbol.asyncDispose]());

/** The app opens only `account`. */
async function start(...names: string[]) {
  const stateMachines = Object.fromEntries(['account', 'other', ...names].map((name) => [name, module]));
  const started = await site.start(storage, module, { stateMachines });
  const jobs = await Jobs.open(started.cluster, { ...patient, threads: false });
  return {
    ...started,
    jobs,
    actors: await DurableActors.open(started.cluster, 'account', clerk, { ...patient, jobs }),
  };
}

const app = (number = 0) => apps[number % apps.length] ?? expect.unreachable();
const at = (id: string, number = 0) => app(number).actors.at(id, patient);
const soon = <Result>(check: () => Result) =>
  vi.waitFor(check, { timeout: patient.timeoutMs, interval: 200 });
const warned = (text: string) =>
  soon(() => expect(apps.flatMap(({ warnings }) => warnings).join()).toContain(text));
const wordsOf = (id: string, count: number) => Array.from({ length: count }, (_, turn) => [id, turn]);
const replied = { reply: 'answered', context: 'why' };
const stop = () => Promise.all(apps.map(({ cluster }) => cluster.stop()));

type Outcome = { value: [input: unknown, jobId: string]; context: number };

async function heard<Word = unknown[]>(id: string, count: number): Promise<Word[]> {
  return soon(async () => {
    const words = (await app(1).actors.get(id, patient))?.heard;
    expect(words).toHaveLength(count);
    return words as Word[];
  });
}

function contract(): void {
  test.concurrent('messages arrive once and in the order of each sender, at an actor that is called meanwhile', async () => {
    const senders = ['ann', 'ben', 'cy'];
    await times(6, async (number) => {
      for (const count of [1, number === 0 ? 300 : 10, 2]) {
        await at(senders[number >> 1] as string, number).post('account', 'hub', 'count', count);
        await at('hub', number).hear('call');
      }
    });
    await soon(async () =>
      expect((await app().actors.get('hub', patient))?.counts).toEqual({ ann: 316, ben: 26, cy: 26 }),
    );
    await heard('hub', 18);
  });

  test.concurrent('an actor that stays absent handles each message once', async () => {
    await times(3, async (number) => {
      for (let left = 10; left > 0; left--)
        await at(`ball${number}`, number).post('other', 'ghost', 'bounce', 2);
    });
    const words = await heard('wall', 60);
    for (const id of ['ball0', 'ball1', 'ball2'])
      expect(words.filter(([from]) => from === id)).toEqual(wordsOf(id, 20));
  });

  test.concurrent('actors that no process has opened reply with a result or an error, also to a slow handler', async () => {
    for (const method of ['ponder', 'hear', 'knock'])
      await at('asker').post('other', 'ü\0', method, 1, replied);
    expect(await heard('asker', 3)).toEqual([
      { ok: true, context: 'why' },
      { ok: true, value: 2, context: 'why' },
      { ok: false, error: { message: 'closed', code: 'CLOSED' }, context: 'why' },
    ]);
  });

  test.concurrent('a message that fails is retried, and delays only those between the same actors', async () => {
    await at('early').post('account', 'door', 'knock');
    await at('early', 1).post('account', 'door', 'hear', 3);
    await warned('from account "early" to the method "knock"');
    await at('late').post('account', 'door', 'hear');
    expect(await heard('door', 1)).toEqual(wordsOf('late', 1));
    await at('door').open();
    expect((await heard('door', 5)).slice(1)).toEqual(wordsOf('early', 4));
  });

  test.concurrent('a message to an unknown definition causes a warning', async () => {
    await at('pioneer').post('future', 'one', 'hear', 2, replied);
    await warned('Check that stateMachines lists "future"');
  });

  test.concurrent('each job is created once, and its outcome returns once', async () => {
    await times(6, (number) => at(`buyer${number % 2}`, number >> 1).order(number, 10));
    const outcomes = [...(await heard<Outcome>('buyer0', 30)), ...(await heard<Outcome>('buyer1', 30))];
    expect(new Set(outcomes.map(({ value, context }) => `${value[0]} ${context}`)).size).toBe(60);
    expect(new Set(outcomes.map(({ value }) => value[1])).size).toBe(60);
  });

  test.concurrent('a handler that throws sends, enqueues and writes nothing', async () => {
    await expect(at('fickle').regret()).rejects.toThrow('changed its mind');
    await at('fickle').post('account', 'fickle', 'order');
    expect(await heard('fickle', 1)).toMatchObject([{ value: [['fickle', 0], expect.any(String)] }]);
    expect((await at('fickle').all()).one).toEqual([]);
  });

  test('an outcome is delivered although the relay hangs before it has recorded the move of the job', async () => {
    await at('swift').order('first');
    await heard('swift', 1);
    const { enqueueFrom } = QueueClient.prototype;
    const hold = new Hold();
    using _hanging = vi.spyOn(QueueClient.prototype, 'enqueueFrom').mockImplementation(async function (
      this: QueueClient,
      ...given
    ) {
      await enqueueFrom.apply(this, given);
      await hold.pass();
    });
    await at('swift').order('second');
    expect(await heard('swift', 2).finally(hold.release)).toMatchObject([{ ok: true }, { ok: true }]);
  });

  test('jobs wait for a relay, even if they do not fit into one command together', async () => {
    await using plain = await DurableActors.open(app().cluster, 'other', clerk, patient);
    await times(3, () => plain.at('bulk', patient).orderUnawaited(500_000));
    await plain.at('bulk', patient).order('last');
    await using relaying = await DurableActors.open(app(1).cluster, 'other', clerk, {
      ...patient,
      jobs: app(1).jobs,
    });
    await soon(async () =>
      expect((await relaying.get('bulk', patient))?.heard).toMatchObject([
        { value: ['last', expect.stringMatching(/^other-\w+-4$/)] },
      ]),
    );
  });

  test('a trace follows a message into a job', async () => {
    spans.reset();
    enableTracing(otel);
    await at('traced').post('account', 'agent', 'order');
    await heard('agent', 1).finally(() => enableTracing(undefined));
    const [call, task] = ['traced', 'agent'].map((id) =>
      spans.getFinishedSpans().find(({ attributes }) => attributes['quorate.actor'] === id),
    );
    expect(task?.parentSpanContext?.spanId).toBe(call?.spanContext().spanId ?? 'a span');
  });

  test('a handler reads hundreds of scattered entries, and a timer prunes them', async () => {
    expect(await at('archive').fill(0, 2_000)).toBe(2_000);
    expect(await at('archive', 1).fill(1_990, 20)).toBe(2_010);
    expect(await at('archive', 1).pick(600, 3)).toBe(600);
    await at('archive').trim();
    expect(await heard('archive', 1)).toEqual([[2_007, 2_008, 2_009]]);
  });

  test('many actors read their entries at once, and each call sees those before it', async () => {
    await times(12, (number) => at(`shelf${number}`).fill(0, 50 + number));
    const sizes = await times(12, (number) =>
      times(5, (step) => at(`shelf${number}`, 1).fill(step + 0.5, 1)),
    );
    expect(sizes.map((ofOne) => ofOne.toSorted())).toEqual(
      sizes.map((_, number) => [51, 52, 53, 54, 55].map((size) => size + number)),
    );
  });

  test('clearing and removal leave no entries, even if the next call shares their commit', async () => {
    for (const end of ['clear', 'close'] as const) {
      await at(end).fill(0, end === 'clear' ? 4_200 : 50);
      expect(await Promise.all([at(end)[end](), at(end).fill(7, 1)])).toEqual([undefined, 1]);
      expect((await at(end, 1).all()).one).toEqual([[7, 'x']]);
      await at(end)[end]();
      await at(end).open();
      expect((await at(end, 1).all()).one).toEqual([]);
    }
  });
}

describe('two instances on the log', () => {
  beforeAll(async () => {
    storage = { url: urlOf(pooler), prefix: '/log' };
    apps = await times(2, () => start());
  });
  afterAll(stop);
  contract();
});

describe('three instances on rows', () => {
  const kindOf = (name: string) => `(SELECT kind FROM quorate.actor_kinds WHERE name = '${name}')`;
  const count = (table: string, where = 'true') =>
    `(SELECT count(*) FROM quorate.actor_${table} WHERE kind = ${kindOf('account')} AND ${where})`;
  beforeAll(async () => {
    storage = onRows(pooler);
    apps = await times(3, () => start());
  });
  contract();

  test('collections agree with a map through conflicts and slow turns', async () => {
    const random = seededRandom(1);
    const ids = [...'abcdef'];
    const history: ProgramRun[] = [];
    await times(12, async (number) => {
      while (history.length < 150) {
        const id = ids[random.chance(0.5) ? 0 : random.below(ids.length)] as string;
        const [program, fails] = [random.below(2 ** 30), random.chance(0.1)];
        const running = at(id, number).run(program, random.chance(0.02) ? 120 : 0, fails);
        if (fails) await expect(running).rejects.toThrow('changed its mind');
        else history.push({ id, program, ...(await running) });
      }
    });
    for (const id of ids) expect(await at(id).all()).toEqual(replay(history, id));
  });

  test('a message gets its entries while calls of its actor keep coming', async () => {
    await at('popular').fill(0, 100);
    let isDone = false;
    const calling = times(6, async (number) => {
      while (!isDone) await at('popular', number).fill(0, 0);
    });
    await at('fan').post('account', 'popular', 'all', 1, replied);
    await heard('fan', 1).finally(() => {
      isDone = true;
    });
    await calling;
  });

  test('a message waits for newer code, and not for a time before which the clocks were set back', async () => {
    await at('modern').open();
    await server.sql("UPDATE quorate.actor_states SET migrations = 1 WHERE id = 'modern'");
    await at('dated').post('account', 'modern', 'hear');
    await warned('wait for newer code');
    await server.sql(
      "UPDATE quorate.actor_lanes SET due = due + 1e9, retry = due + 1e9 WHERE id = 'modern'",
      "UPDATE quorate.actor_states SET migrations = 0 WHERE id = 'modern'",
    );
    expect(await heard('modern', 1)).toEqual(wordsOf('dated', 1));
  });

  test('nothing remains of handled messages, finished jobs and dropped collections', async () => {
    const owned = `SELECT sum(size) FROM quorate.actor_collections WHERE id IS NOT NULL`;
    await until(
      server,
      `${count('messages')} + ${count('lanes')} + ${count('jobs')} + ${count('collections', 'id IS NULL')} = 0`,
    );
    expect(await server.sql(`SELECT ${count('entries')}`)).toBe(await server.sql(owned));
  });

  test('a handler that needs too many round trips fails, and is told what to do', async () => {
    await at('vast').fill(0, 1_200);
    // A collection of this size is never read whole.
    await server.sql("UPDATE quorate.actor_collections SET size = 1e7 WHERE id = 'vast'");
    await expect(at('vast').pick(600, 2)).rejects.toThrow(
      /too many round trips .* "one": .* range\(\).* at most 500/,
    );
    expect(await at('vast').pick(20, 2)).toBe(20);
  });

  test('a job is relayed although a later one has committed first', async () => {
    const session = await site.session(server);
    await server.sql(
      'CREATE FUNCTION quorate.stall() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS $$ BEGIN PERFORM pg_advisory_xact_lock(7); RETURN NULL; END $$',
      "CREATE TRIGGER stall AFTER INSERT ON quorate.actor_jobs FOR EACH ROW WHEN (new.id = 'snail') EXECUTE FUNCTION quorate.stall()",
    );
    await session.query('BEGIN; SELECT pg_advisory_xact_lock(7)');
    const stalled = at('snail', 2).order('first');
    await until(server, "count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted");
    await at('hare').order('second');
    await heard('hare', 1);
    await session.query('COMMIT');
    await stalled;
    expect(await heard('snail', 1)).toMatchObject([{ ok: true }]);
  });

  test('a sender is rejected once too many of its messages are stuck, and others are not', async () => {
    await at('pest').post('other', 'shut', 'knock');
    await warned('from account "pest"');
    await times(2, () => at('pest').post('other', 'shut', 'hear', 5_000));
    await soon(() =>
      expect(at('pest').post('other', 'shut', 'hear')).rejects.toMatchObject({ code: 'ERR_OVERLOADED' }),
    );
    await at('guest').post('other', 'shut', 'hear', 1, replied);
    expect(await heard('guest', 1)).toMatchObject([{ value: 1 }]);
  });

  test('the limits count what other instances have added, and give way when it has gone', async () => {
    await using others = await DurableActors.open(app(2).cluster, 'other', clerk, patient);
    const flood = others.at('flood', patient);
    await at('flood').post('nowhere', 'one', 'hear');
    await server.sql(
      `UPDATE quorate.actor_lanes SET count = 100000 WHERE kind = ${kindOf('nowhere')}`,
      "CREATE TABLE quorate.filler AS SELECT repeat('x', 1 << 20)::bytea AS mib",
      `INSERT INTO quorate.actor_jobs SELECT -n, 0, ${kindOf('other')}, 1, '', mib FROM generate_series(1, 256) n, quorate.filler`,
    );
    await soon(() =>
      expect(flood.post('nowhere', 'one', 'hear')).rejects.toThrow('too many messages are waiting'),
    );
    await expect(flood.orderUnawaited(1)).rejects.toMatchObject({ details: { code: 'ERR_OVERLOADED' } });
    await flood.post('nowhere', 'idle', 'hear');
    await server.sql('DELETE FROM quorate.actor_jobs WHERE number < 0');
    await soon(() => flood.orderUnawaited(1));
  });

  test('a sequence that has fallen behind neither reorders messages nor merges collections', async () => {
    const setTo = (table: string, number: string) =>
      server.sql(`SELECT setval('quorate.actor_${table}_number_seq', ${number}, false)`);
    await at('steady').post('nowhere', 'idle', 'hear');
    await setTo('messages', '1');
    await expect(at('steady').post('nowhere', 'idle', 'hear')).rejects.toThrow('Raise the sequences');
    await setTo('messages', '1000000');
    await setTo('collections', "(SELECT number FROM quorate.actor_collections WHERE id = 'vast')");
    await expect(at('newcomer').fill(0, 1)).rejects.toThrow('actor_collections_pkey');
  });

  test('after a break, jobs get higher numbers, and a new definition gets the messages that have waited', async () => {
    // The outbox goes back, and the queues do not.
    await until(server, `${count('jobs')} = 0`);
    await server.sql(
      `UPDATE quorate.actor_outboxes SET last = 0, relayed = 0 WHERE kind = ${kindOf('account')}`,
      "DELETE FROM quorate.actor_commits WHERE writer <> ''",
    );
    await soon(() => expect(at('any').open()).rejects.toMatchObject({ code: 'ERR_STATE_DIVERGED' }));
    await stop();
    apps = [await start('future')];
    await at('survivor').order('again');
    expect(await heard('survivor', 1)).toMatchObject([{ ok: true, value: ['again', expect.any(String)] }]);
    expect(await heard('pioneer', 2)).toMatchObject([{ value: 1 }, { value: 2 }]);
  });
});

describe('slow handlers on rows', () => {
  beforeAll(async () => {
    await stop();
    storage = onRows(pooler, { schema: 'slow' });
    apps = [await start()];
  });

  test('an outcome counts although loads take over a second', async () => {
    await at('thinker').open();
    await server.sql(
      'ALTER FUNCTION slow.actor_turns_1 RENAME TO quick',
      "CREATE FUNCTION slow.actor_turns_1(text, jsonb) RETURNS json LANGUAGE sql AS 'SELECT slow.quick($1, $2) FROM pg_sleep(1.2)'",
    );
    await expect(at('thinker').ponder('once')).resolves.toBeUndefined();
    await server.sql('DROP FUNCTION slow.actor_turns_1', 'ALTER FUNCTION slow.quick RENAME TO actor_turns_1');
  });

  test('thousands of their messages do not hold up that of another actor', async () => {
    await at('crier').broadcast('ponder', 2_400);
    await at('bystander').post('account', 'friend', 'hear');
    await heard('friend', 1);
    expect(Number(await server.sql('SELECT count(*) FROM slow.actor_messages'))).toBeGreaterThan(2_100);
  });
});
