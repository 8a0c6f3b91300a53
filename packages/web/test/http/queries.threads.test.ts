/** Queries across actors, behind the handler and its client. */
import { Cluster } from '@quorate/cluster';
import { DurableActors, defineDurableActor } from '@quorate/services';
import { connect } from '@quorate/web/browser';
import { type Access, expose, withArgs } from '@quorate/web/http';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { base, callerOf, patient, problem, soon } from './app.ts';
import ticket from './ticket.mjs';

const stateMachines = { ticket: new URL('./ticket.mjs', import.meta.url) };
const cluster = await Cluster.start({ nodes: 1, storage: 'memory', stateMachines });
const tickets = await DurableActors.open(cluster, 'ticket', ticket, patient);
afterAll(() => cluster.stop());
afterEach(() => void vi.restoreAllMocks());

const schema = z.object({
  after: z.string().optional(),
  limit: z.int().default(10),
  reverse: z.boolean().optional(),
  /** The range ignores it. */
  label: z.string().optional(),
});
type Input = z.output<typeof schema>;

interface Overrides {
  readonly allow?: (access: Access & { input: Input }) => boolean;
  readonly callerQueriesMax?: number;
}

function serve(user: string, { allow = () => true, ...limits }: Overrides = {}, actors = tickets) {
  const errors: unknown[] = [];
  const api = expose(
    { actors: { ticket: actors } },
    {
      path: '/api',
      identify: ({ headers }) => ({ id: String(headers.get('user')) }),
      onError: (error) => errors.push(error),
      ...limits,
      queries: {
        mine: {
          of: 'ticket',
          allow,
          query: withArgs(schema, ({ after, limit, reverse }, { caller }) => [
            'byOwner',
            { prefix: [caller.id], after, limit, reverse },
          ]),
          view: ({ actors, next }) => ({ ids: actors.map(({ id }) => id), next }),
        },
        notes: {
          of: 'ticket',
          allow: () => true,
          query: withArgs(true, (_, { caller }) => ['byOwner', { prefix: [caller.id] }]),
          view: ({ actors }) => actors.map(({ state }) => state.note),
        },
      },
    },
  );
  const raw = callerOf(api.fetch);
  return {
    errors,
    client: connect<typeof api>(base, { fetch: api.fetch, headers: () => ({ user }) }),
    get: (topic: string) => raw.get(topic, { user }),
    watch: (topics: string[], as = user) => raw.watch(topics, { user: as }),
  };
}

const mine = (input: unknown) => `mine/${encodeURIComponent(JSON.stringify(input))}`;
const add = (owner: string, ...ranks: number[]) =>
  Promise.all(ranks.map((rank) => tickets.at(`${owner}${rank}`, patient).set({ owner, rank })));
const shows = (...ids: string[]) => ({ event: 'view', view: { ids } });
await tickets.query('byOwner', {}, patient);

test('the client reads page after page, and follows one', async () => {
  await add('ada', 1, 2, 3);
  const { client } = serve('ada');
  const first = await client.mine.get({ limit: 2, label: 'a/../b' });
  expect(first.ids).toEqual(['ada1', 'ada2']);
  expect(await client.mine.get({ after: first.next })).toEqual({ ids: ['ada3'] });
  expect(await client.notes.get({})).toEqual(['', '', '']);

  const store = client.mine.watch({ after: first.next });
  onTestFinished(store.subscribe(() => {}));
  await vi.waitFor(() => expect(store.getSnapshot().view).toEqual({ ids: ['ada3'] }), soon);
  await add('ada', 4);
  await vi.waitFor(() => expect(store.getSnapshot().view).toEqual({ ids: ['ada3', 'ada4'] }), soon);
});

test("a cursor shows nothing, and leads to no actor outside of the caller's range", async () => {
  await Promise.all(['berta', 'carol', 'doris'].map((owner) => add(owner, 1, 2, 3)));
  const { client } = serve('carol');
  const own = ['carol1', 'carol2', 'carol3'];
  for (const [owner, reverse] of [['berta', false] as const, ['doris', true] as const]) {
    const { next: after = '' } = await serve(owner).client.mine.get({ limit: 1, reverse });
    expect(after + Buffer.from(after, 'base64url').toString('latin1')).not.toContain(owner);
    expect((await client.mine.get({ after, reverse })).ids.sort()).toEqual(own);
    expect((await client.mine.watch({ after, reverse }).until(Boolean))?.ids.sort()).toEqual(own);
    expect((await client.mine.get({ after, reverse: !reverse })).ids).toEqual([]);
  }
});

test('a foreign cursor and bad input get 400, and are not logged', async () => {
  await add('eve', 1, 2);
  const { get, watch, errors } = serve('eve');
  const { next } = await tickets.query('byRank', { limit: 1 }, patient);
  for (const [topic, code] of [
    [mine({ after: next }), 'ERR_CURSOR_INVALID'],
    [mine({ after: 'made up' }), 'ERR_CURSOR_INVALID'],
    [mine({ limit: 'all' }), 'INVALID_INPUT'],
    [mine({ label: 'x'.repeat(2_048) }), 'ERR_VALUE_INVALID'],
    [`mine/${encodeURIComponent('{"__proto__":1}')}`, 'ERR_VALUE_INVALID'],
    ['mine/ada', 'ERR_VALUE_INVALID'],
  ] as const) {
    expect(await get(topic)).toMatchObject(problem(400, code));
    expect(await (await watch([topic])).next()).toMatchObject({ problem: { status: 400, code } });
  }
  expect(errors).toEqual([]);
  // The app has let this through.
  expect(await get(mine({ limit: 5_000 }))).toMatchObject(problem(400, 'ERR_OPTION_INVALID'));
  expect(errors).toMatchObject([{ code: 'ERR_OPTION_INVALID' }]);
});

test.for([
  ['an invalid range', 5_000, 0, 'option limit'],
  ['too large states', 10, 6, 'the states of a live page'],
] as const)('a live page with %s fails, and the app learns why', async ([owner, limit, count, cause]) => {
  for (let rank = 0; rank < count; rank++)
    await tickets.at(`large${rank}`, patient).set({ owner, rank, note: 'x'.repeat(900_000) });
  const { client, errors } = serve(owner);
  const store = client.mine.watch({ limit });
  onTestFinished(store.subscribe(() => {}));
  const failed = { status: 'failed', error: { status: 400, code: 'ERR_OPTION_INVALID' } };
  await vi.waitFor(() => expect(store.getSnapshot()).toMatchObject(failed), soon);
  expect(String(errors[0])).toContain(cause);
});

test('allow gets the output of the schema, and comes before any read', async () => {
  const allow = vi.fn<NonNullable<Overrides['allow']>>(() => false);
  const { get, watch } = serve('fay', { allow });
  const reads = [vi.spyOn(tickets, 'query'), vi.spyOn(tickets, 'watchQuery')];
  expect(await get(mine({ unknown: 1 }))).toMatchObject(problem(403, 'ERR_NOT_ALLOWED'));
  expect(await (await watch([mine({})])).next()).toMatchObject({ problem: { status: 403 } });
  const asked = allow.mock.calls.map(([{ kind, method, input }]) => [kind, method, input]);
  expect(asked).toEqual(Array(2).fill(['mine', 'view', { limit: 10 }]));
  for (const read of reads) expect(read).not.toHaveBeenCalled();
});

test('equal ranges share one watch, whose results need no second read', async () => {
  const { watch } = serve('gus');
  const [query, watchQuery] = [vi.spyOn(tickets, 'query'), vi.spyOn(tickets, 'watchQuery')];
  const streams = [await watch([mine({ label: 'one' })]), await watch([mine({ label: 'two' })])];
  for (const { next } of streams) expect(await next()).toMatchObject(shows());
  const running = () => watchQuery.mock.calls.filter(([, , options]) => !options?.signal?.aborted);
  expect(running()).toHaveLength(1);
  const started = watchQuery.mock.calls.length;
  await add('gus', 1);
  for (const { next } of streams) expect(await next()).toMatchObject(shows('gus1'));
  expect(watchQuery).toHaveBeenCalledTimes(started);
  // Only probes remain.
  expect(query.mock.calls.filter(([, range]) => Object(range).limit !== 0)).toEqual([]);
  for (const { close } of streams) await close();
  await vi.waitFor(() => expect(running()).toEqual([]), soon);
});

test('a newcomer never gets the page of a watch that lags, and the others catch up with it', async () => {
  const { watch } = serve('hal');
  const watchQuery = tickets.watchQuery.bind(tickets);
  vi.spyOn(tickets, 'watchQuery').mockImplementationOnce((...given) => {
    const pages = watchQuery(...given);
    const first = pages.next();
    vi.spyOn(pages, 'next')
      .mockReturnValue(new Promise(() => {}))
      .mockReturnValueOnce(first);
    return pages;
  });
  const early = await watch([mine({})]);
  expect(await early.next()).toMatchObject(shows());
  await add('hal', 1);
  expect(await (await watch([mine({})])).next()).toMatchObject(shows('hal1'));
  expect(await early.next()).toMatchObject(shows('hal1'));
});

test('a caller holds 50 different live queries, and a stream may replace another', async () => {
  const { watch, errors } = serve('ida');
  const topics = Array.from({ length: 50 }, (_, limit) => mine({ limit }));
  const former = await watch(topics);
  for (const _ of topics) expect(await former.next()).toMatchObject(shows());
  const equal = await watch([mine({ limit: 7, label: 'again' })]);
  expect(await equal.next()).toMatchObject(shows());
  await equal.close();
  expect(await (await watch([mine({ reverse: true })])).next()).toMatchObject({ problem: { status: 429 } });
  expect(errors).toMatchObject([{ message: expect.stringContaining('callerQueriesMax (50)') }]);
  expect(await (await watch([mine({})], 'ivy')).next()).toMatchObject(shows());

  const next = await watch(topics.map((_, limit) => mine({ limit, reverse: true })));
  await former.close();
  for (const _ of topics) expect(await next.next()).toMatchObject(shows());
});

test('an unreadable state fails only the views that use it', async () => {
  await add('joe', 1, 2);
  await tickets.at('joe2').set({ note: 'broken' });
  const migrate = (state: { owner: string; rank: number; note: string }) => {
    if (state.note === 'broken') throw new Error('a broken note');
    return state;
  };
  const newer = defineDurableActor({
    state: { owner: '', rank: 0, note: '' },
    indexes: { byOwner: ['owner', 'rank'], byRank: ['rank'] },
    migrations: [migrate],
    methods: { set() {} },
  });
  await using actors = await DurableActors.open(cluster, 'ticket', newer, patient);
  const { get, watch, errors } = serve('joe', {}, actors as never);
  expect(await get(mine({}))).toEqual([200, { ids: ['joe1', 'joe2'] }]);
  for (const _ of ['first', 'newcomer'])
    expect(await (await watch([mine({})])).next()).toMatchObject(shows('joe1', 'joe2'));
  expect(errors).toEqual([]);
  expect(await get('notes/{}')).toMatchObject(problem(500, 'ERR_COMMAND_FAILED'));
  expect(String(errors)).toContain('a broken note');
});

test('an index that is not ready gives 503', async () => {
  // This index is declared after the migration, which fails, so it cannot be completed.
  await add('kim', 1);
  const fail = (): { owner: string; rank: number; note: string } => {
    throw new Error('a broken migration');
  };
  const newer = defineDurableActor({
    state: { owner: '', rank: 0, note: '' },
    indexes: { byOwner: ['owner', 'note'] },
    migrations: [fail],
    methods: { set() {} },
  });
  await using actors = await DurableActors.open(cluster, 'ticket', newer, patient);
  const { get, watch, errors } = serve('kim', {}, actors as never);
  const pending = { problem: { status: 503, code: 'ERR_UPGRADE_PENDING' } };
  expect(await get(mine({}))).toMatchObject(problem(503, 'ERR_UPGRADE_PENDING'));
  expect(await (await watch([mine({})])).next()).toMatchObject(pending);

  // During a build, a watch waits silently, and only a read fails.
  vi.spyOn(actors, 'watchQuery').mockImplementation(
    () => ({ [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) }) as never,
  );
  expect(await (await watch([mine({})])).next()).toMatchObject(pending);
  expect(errors).toEqual([]);
});
