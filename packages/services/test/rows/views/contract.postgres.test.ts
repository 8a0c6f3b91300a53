/** What readers and operators see of actors, on the log and on rows. One instance writes, and another one looks. */
import { environmentOf } from '@quorate/cluster/groups/environment';
import { Jobs } from '@quorate/services';
import { findRunningActors } from '@quorate/services/internal';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../../../core/test/eventually.ts';
import { upTo } from '../../../../core/test/sequences.ts';
import { isAbandoned } from '../../../src/jobs/queue/abandoned-jobs.ts';
import { patient, type RealPostgres, Site, times } from '../site.ts';
import { farMs, homes, inspect, openBoards, startBoards, storageOf } from './boards.ts';

const site = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await site.server('fsync=off');
});
afterAll(() => site[Symbol.asyncDispose]());

/** It is shorter than the time after which rows compare all watches anyway. */
const soon = { timeoutMs: 30_000 };

async function keysOf(entries: AsyncIterable<readonly unknown[]>): Promise<unknown[]> {
  const keys = [];
  for await (const [key] of entries) keys.push(key);
  return keys;
}

function stepping<Item>(items: AsyncIterable<Item>): () => Promise<Item> {
  const iterator = items[Symbol.asyncIterator]();
  return async () => (await iterator.next()).value;
}

describe.concurrent.each(homes)('on the %s', (home) => {
  const start = async () => {
    const started = await startBoards(site, storageOf(home, server), ['board', 'stalled', 'removed']);
    return { ...started, boards: await openBoards(started.cluster, 'board') };
  };
  let [a, b] = [] as unknown as [Awaited<ReturnType<typeof start>>, Awaited<ReturnType<typeof start>>];
  const at = (id: string, app = a) => app.boards.at(id, patient);
  beforeAll(async () => {
    [a, b] = await Promise.all([start(), start()]);
  });

  test('the health and the metrics name a stuck message and a waiting job, until they move', {
    tags: ['long'],
  }, async () => {
    const stalled = await openBoards(a.cluster, 'stalled');
    await stalled.at('ada', patient).tell('stalled', 'böb', 'fail');
    await stalled.at('ada', patient).order(2);
    await stalled.at('ada', patient).postAt(farMs);
    const problems = async () =>
      (await a.cluster.health(patient)).problems.filter((line) => line.includes('"stalled"'));
    await eventually(async () =>
      expect(await problems()).toEqual([
        expect.stringMatching(
          /holds a message to .* over 10 s \(message \d+ to stalled "böb": .*refused（for now）/,
        ),
        expect.stringMatching(/holds a job .* passed the option jobs/),
      ]),
    );
    expect((await a.cluster.prometheus(patient)).match(/\w+\{definition="stalled"\} \d+/g)).toEqual([
      'quorate_actors{definition="stalled"} 1',
      'quorate_actors_with_timers{definition="stalled"} 1',
      'quorate_actor_messages_waiting{definition="stalled"} 1',
      'quorate_actor_messages_stuck{definition="stalled"} 1',
      'quorate_actor_jobs_waiting{definition="stalled"} 2',
    ]);

    const { messages, jobs: awaited } = await stalled.pending('ada', patient);
    await (await inspect(b.cluster, 'stalled')).drop(messages[0]?.number ?? 0);
    await using jobs = await Jobs.open(a.cluster, { ...patient, work: [] });
    await using _relay = await openBoards(a.cluster, 'stalled', jobs);
    await eventually(async () => expect(await problems()).toEqual([]));
    // A job also leaves the health for a while when it gets its number, which is before it reaches its queue.
    await eventually(async () =>
      expect(await times(2, (at) => jobs.get(awaited[at]?.id ?? '', patient))).toMatchObject([
        { state: 'waiting' },
        { state: 'waiting' },
      ]),
    );
    expect((await stalled.pending('ada', patient)).jobs).toEqual(awaited);
  });

  test('removeGroup ends the calls and watches of all instances, warns of messages, and frees the name', async () => {
    const [own, other] = await Promise.all([
      openBoards(a.cluster, 'removed'),
      openBoards(b.cluster, 'removed'),
    ]);
    const keyed = { ...patient, idempotencyKey: 'key' };
    await own.at('ada', keyed).fill(3, 'text');
    await own.at('ada', patient).tell('removed', 'bob', 'fail');
    const next = stepping(other.watch('ada', soon));
    await next();
    await own.at('bea', patient).order(1);
    const outbox = (await own.pending('bea', patient)).jobs[0]?.id.replace(/-1$/, '') ?? '';
    const queues = { environment: environmentOf(b.cluster), stopped: b.cluster.stopped };
    expect(await isAbandoned(queues, outbox)).toBe(false);
    const gone = { code: 'ERR_NOT_FOUND' };
    expect(await a.cluster.removeGroup('removed', patient)).toBe(true);
    expect(a.warnings.join()).toContain('"removed": removing the group deletes 1 waiting message(s)');
    await expect(next()).rejects.toMatchObject(gone);
    await expect(other.at('ada', patient).post('')).rejects.toMatchObject(gone);
    expect(await b.cluster.removeGroup('removed', patient)).toBe(false);
    expect((await findRunningActors(b.cluster, patient)).totals.has('removed')).toBe(false);

    const again = await openBoards(a.cluster, 'removed');
    expect(await again.at('ada', keyed).post('new')).toBe(1);
    expect(await keysOf(again.entries('ada', 'lines', patient))).toEqual([1]);
    expect((await again.pending('bob', patient)).messages).toEqual([]);
    await expect(own.get('ada', patient)).rejects.toMatchObject(gone);
    expect(await isAbandoned(queues, outbox)).toBe(true);
  });

  test('a watch sees creations, changes by either instance, by a timer and of a collection alone, and the removal', async () => {
    const next = stepping(b.boards.watch('wätched', soon));
    expect(await next()).toBeUndefined();
    for (const count of upTo(6)) {
      await at('wätched', count % 2 === 0 ? b : a).post('');
      expect(await next()).toMatchObject({ count });
    }
    await at('wätched').put(100, '');
    expect(await next()).toMatchObject({ count: 6 });
    await at('wätched').postAt(Date.now() + 500);
    expect(await next()).toMatchObject({ count: 7 });
    await at('wätched').remove();
    expect(await next()).toBeUndefined();
  });

  test('a watch outlasts the default timeout, and ends by its signal and by close', async () => {
    const boards = await openBoards(b.cluster, 'board');
    const leaving = new AbortController();
    const [aborted, closed, timed] = [
      stepping(boards.watch('quiet', { signal: leaving.signal })),
      stepping(boards.watch('quiet')),
      stepping(boards.watch('never', { timeoutMs: 6_000 })),
    ] as const;
    await Promise.all([aborted(), closed()]);
    leaving.abort();
    await expect(aborted()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
    await expect(timed().then(timed)).rejects.toThrow();
    await at('quiet').post('');
    expect(await closed()).toMatchObject({ count: 1 });
    await boards.close();
    expect(await closed()).toBeUndefined();
  });

  test('entries pages through a collection in both directions, within bounds', async () => {
    for (const _ of upTo(2)) await at('long').fill(15, 'x'.repeat(30_000));
    const keys = (options = {}) => keysOf(b.boards.entries('long', 'lines', { ...patient, ...options }));
    expect(await keys()).toEqual(upTo(30));
    expect(await keys({ reverse: true })).toEqual(upTo(30).reverse());
    expect(await keys({ from: 3, to: 6 })).toEqual([3, 4, 5]);
    expect(await keys({ to: 30, reverse: true, limit: 2 })).toEqual([29, 28]);
    expect(await keys({ from: 31 })).toEqual([]);
    expect(await keysOf(b.boards.entries('absent', 'lines', patient))).toEqual([]);

    const { lines, marks } =
      (await b.boards.read('long', { lines: {}, marks: {} }, patient))?.collections ?? {};
    expect([lines?.entries.length, lines?.hasMore, lines?.size]).toEqual([18, true, 30]);
    expect(marks).toEqual({ entries: [[['mark', 1], true]], hasMore: true, size: 30 });
  });

  test('a follower gets each entry once, and learns of a reset', async () => {
    const followed = keysOf(b.boards.entries('chat', 'lines', { ...soon, follow: true, limit: 20 }));
    for (const count of upTo(20)) await at('chat', count % 5 === 0 ? b : a).post('');
    expect(await followed).toEqual(upTo(20));
    const next = stepping(b.boards.entries('chat', 'lines', { ...soon, follow: true, from: 20 }));
    await next();
    await at('chat').clear();
    await at('chat').put(20, '');
    await expect(next()).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
  });

  test('read shows the state and its collections at one moment, after the due timers', async () => {
    const read = () =>
      b.boards.read('busy', { lines: { reverse: true, limit: 1 }, marks: { limit: 0 } }, patient);
    expect(await read()).toBeUndefined();
    await at('busy').postAt(1);
    expect((await read())?.collections.lines).toEqual({ entries: [[1, 'timer']], hasMore: false, size: 1 });
    const posting = (async () => {
      for (const _ of upTo(30)) await at('busy').post('');
    })();
    for (let count = 1; count <= 30; ) {
      const { state, collections } = (await read()) ?? {};
      count = state?.count ?? 0;
      expect(collections).toMatchObject({
        lines: { entries: [[count, expect.any(String)]], size: count },
        marks: { entries: [], hasMore: true, size: count },
      });
    }
    await posting;
    await at('busy').clear();
    expect((await read())?.collections.lines).toEqual({ entries: [], hasMore: false, size: 0 });
  });

  test('pending and the inspector show timers and awaited jobs', async () => {
    expect(await b.boards.pending('buyer', patient)).toEqual({
      timers: [],
      messages: [],
      jobs: [],
      hasMore: false,
    });
    await at('buyer').post('');
    await at('buyer').postAt(farMs);
    await at('buyer').order(1);
    const timers = [{ name: 'post', atMs: farMs, retryAtMs: null }];
    const first = { id: expect.stringMatching(/^board-\w+-1$/), reply: 'answered' };
    expect(await b.boards.pending('buyer', patient)).toEqual({
      timers,
      messages: [],
      jobs: [first],
      hasMore: false,
    });
    for (const _ of upTo(2)) await at('buyer').order(70);
    expect(await b.boards.pending('buyer', patient)).toMatchObject({ jobs: { length: 100 }, hasMore: true });
    const inspector = await inspect(b.cluster, 'board');
    const ids = (await inspector.jobs(500, 'buyer'))?.items.map(({ id }) => id) ?? [];
    expect(ids.map((id) => Number(id.split('-')[2]))).toEqual(upTo(141));
    expect(await inspector.ownerOf(ids[140] ?? '')).toBe('buyer');
    expect(await inspector.ownerOf(`${ids[140]}0`)).toBeUndefined();
    expect(await inspector.actor('buyer')).toEqual({
      state: { count: 1, outcome: '' },
      migrations: 0,
      revision: expect.any(Number),
      timers,
      collections: ['lines', 'marks'].map((name) => ({ name, size: 1 })),
    });
  });

  test('stuck messages come first, and dropping one answers its sender and frees its lane', async () => {
    await at('first').tell('board', 'receiver', 'fail');
    await at('first').ask('board', 'receiver', 'post');
    for (const _ of upTo(2)) await at('first').tell('board', 'receiver', 'post', 70);
    await at('second').tell('board', 'receiver', 'fail');
    const stuck = {
      error: expect.stringContaining('refused'),
      handler: 'fail',
      retryAtMs: expect.any(Number),
    };
    const { messages } = await eventually(async () => {
      const pending = await b.boards.pending('receiver', patient);
      expect(pending).toMatchObject({ messages: { length: 100 }, hasMore: true });
      expect(pending.messages.slice(0, 3)).toMatchObject([
        { ...stuck, from: 'board', fromId: 'first', args: [0] },
        { ...stuck, fromId: 'second' },
        { error: null, handler: 'post', reply: 'answered', attempts: 0 },
      ]);
      return pending;
    });
    expect(await b.boards.pending('second', patient)).toMatchObject({ messages: [stuck], hasMore: false });
    const inspector = await inspect(b.cluster, 'board');
    for (const id of ['receiver', undefined])
      expect((await inspector.messages(500, id)).items).toHaveLength(143);

    const drop = (at: number) => inspector.drop(messages[at]?.number ?? 0);
    await drop(2);
    expect(await b.boards.get('receiver', patient)).toBeUndefined();
    await drop(0);
    await expect(drop(0)).rejects.toMatchObject({ code: 'ERR_NOT_FOUND' });
    await eventually(async () => {
      expect(await b.boards.get('first', patient)).toMatchObject({ outcome: 'ERR_ABORTED' });
      expect((await b.boards.pending('receiver', patient)).messages).toHaveLength(1);
    });
    await drop(1);
    expect(await b.boards.get('receiver', patient)).toMatchObject({ count: 140 });
  });
});
