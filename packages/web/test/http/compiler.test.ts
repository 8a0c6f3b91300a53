/** The compiler has to accept these lines and refuse the marked ones, which `npm run lint` checks. */
import type { IncomingMessage } from 'node:http';
import { collection, defineDurableActor, defineWorkflow } from '@quorate/services';
import { expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';
import { connect } from '../../src/browser/index.ts';
import type { Embedded } from '../../src/embed/index.ts';
import { type Access, expose, withArgs } from '../../src/http/index.ts';

const room = defineDurableActor({
  state: { owner: '' },
  collections: { lines: collection<number, string>(), notes: collection<number, string>() },
  methods: {
    post: (_, author: string, text: string) => author.length + text.length,
    rename: (_, _name: string) => {},
    stats: () => ({ at: new Date(0), big: 1n, seen: new Map([['a', new Set([1])]]) }),
  },
});
const ticket = defineDurableActor({
  state: { owner: '', isOpen: true, createdAt: new Date(0) },
  indexes: { byOwner: ['owner', 'isOpen', 'createdAt'], byAge: ['createdAt'] },
  methods: {},
});
const report = defineWorkflow({ steps: {}, run: async (_, input: { owner: string }) => input.owner.length });

interface User {
  id: string;
  isModerator: boolean;
}

type App = Embedded<
  { room: typeof room; other: typeof room; ticket: typeof ticket },
  object,
  { report: typeof report }
>;
const quorate: App = { open: () => Promise.reject(new Error('not opened')), close: async () => {} };
const userOf = (headers: Headers): User | undefined =>
  headers.has('a') ? { id: 'a', isModerator: true } : undefined;

const api = expose(quorate, {
  path: '/api',
  identify: (request) => userOf(request.headers),
  actors: {
    room: {
      allow: ({ caller, method }) => caller.isModerator || method === 'view',
      methods: {
        post: withArgs(z.string(), (text, { caller }) => [caller.isModerator ? 'staff' : caller.id, text]),
        rename: z.string(),
        stats: true,
      },
      read: { lines: { reverse: true, limit: 50 } },
      view: ({ collections }, caller) => (caller.isModerator ? collections.lines.entries : undefined),
    },
    other: {
      allow: () => true,
      methods: {
        rename: withArgs(true, async (_, { caller }: Access<User>) => [String(caller.isModerator)]),
      },
      view: ({ id, state }) => ({ ...state, id }),
    },
  },
  workflows: {
    report: {
      allow: ({ run, caller }) => caller.isModerator || run?.input.owner === caller.id,
      start: withArgs(true, (_, { caller }) => [{ owner: caller.isModerator ? 'staff' : caller.id }]),
      notices: { decide: z.boolean(), ping: true, note: z.object({ text: z.string() }) },
      rounds: { say: z.string() },
      view: ({ status, result, input }, caller) => ({ status, result, isOwn: input.owner === caller.id }),
    },
  },
  queries: {
    mine: {
      of: 'ticket',
      allow: ({ caller }) => caller.isModerator,
      query: withArgs(z.object({ after: z.string().optional() }), ({ after }, { caller }) => [
        'byOwner',
        { prefix: [caller.id, caller.isModerator], limit: 20, after },
      ]),
      view: ({ actors, next }, caller) => ({
        times: actors.map(({ state }) => state.createdAt),
        next: caller.isModerator ? next : undefined,
      }),
    },
    all: {
      of: 'ticket',
      allow: () => true,
      query: withArgs(true, () => ['byAge']),
      view: ({ count }) => count,
    },
    owned: {
      of: 'ticket',
      allow: ({ caller, input }: { caller: User; input: { owner: string } }) => input.owner === caller.id,
      query: withArgs(z.object({ owner: z.string() }), ({ owner }) => ['byOwner', { prefix: [owner] }]),
      view: ({ actors }) => actors.length,
    },
  },
});

async function useClient() {
  const client = connect<typeof api>('/api');
  const [lobby, run] = [client.room.at('lobby'), client.report.at('1')];
  expectTypeOf(await lobby.post('hello')).toEqualTypeOf<number>();
  expectTypeOf(await lobby.rename('hall')).toEqualTypeOf<null>();
  expectTypeOf(await lobby.stats()).toEqualTypeOf<{ at: string; big: string; seen: [string, number[]][] }>();
  expectTypeOf(await client.room.get('lobby')).toEqualTypeOf<[number, string][] | null>();
  expectTypeOf(await client.other.get('lobby')).toEqualTypeOf<{ owner: string; id: string } | null>();
  expectTypeOf(await client.other.at('lobby').rename()).toEqualTypeOf<null>();
  expectTypeOf([await run.start(), await run.decide(false), await run.ping()]).toEqualTypeOf<null[]>();
  expectTypeOf(await run.say('hello')).toEqualTypeOf<number>();
  const view = await client.report.watch('1').until((view) => view?.status === 'completed');
  expectTypeOf(view?.result).toEqualTypeOf<number | undefined>();
  expectTypeOf(client.room.watch(undefined)).toEqualTypeOf(client.room.watch('lobby'));
  expectTypeOf(await client.mine.get({})).toEqualTypeOf<{ times: string[]; next: string | undefined }>();
  expectTypeOf(await client.all.get({})).toEqualTypeOf<number | null>();
  expectTypeOf(client.owned.watch({ owner: 'ada' }).getSnapshot().view).toEqualTypeOf<
    number | null | undefined
  >();

  // @ts-expect-error The input of the query has another type.
  client.mine.watch({ after: 1 });
  // @ts-expect-error The query has no input.
  client.all.watch({ after: '' });
  // @ts-expect-error A query has no methods.
  client.mine.at;
  // @ts-expect-error The input has another type.
  await lobby.post(1);
  // @ts-expect-error The client does not pass the caller.
  await lobby.post('ada', 'hello');
  // @ts-expect-error It is not listed.
  await run.cancel();
  // @ts-expect-error It is listed only for another kind.
  await client.other.at('lobby').stats();
  // @ts-expect-error The view does not have it.
  view?.problem;
}

function listRightly() {
  expose(quorate, {
    path: '/',
    identify: async (_, incoming: IncomingMessage) => ({ id: 'ada', url: incoming.url }),
    actors: {
      room: {
        allow: ({ caller }) => caller.url === '/',
        methods: { rename: withArgs(true, (_, { caller }) => [caller.url ?? '']) },
      },
    },
  });
  expose(quorate, {
    path: '/',
    identify: (request: Request) => userOf(request.headers),
    actors: {
      room: {
        allow: () => true,
        methods: { rename: withArgs(true, (_, { caller }) => [`${caller.isModerator}`]) },
      },
    },
    workflows: { report: { allow: ({ caller }) => caller.isModerator, cancel: true } },
  });
}

function listWrongly() {
  const base = { path: '/', identify: () => ({ id: 'ada' }) };
  const [allow, text] = [() => true, z.string()];
  // @ts-expect-error The schema does not fit the method.
  expose(quorate, { ...base, actors: { room: { allow, methods: { rename: z.number() } } } });
  // @ts-expect-error The method has two parameters.
  expose(quorate, { ...base, actors: { room: { allow, methods: { post: text } } } });
  const short = withArgs(text, (one) => [one]);
  // @ts-expect-error The arguments do not fit the method.
  expose(quorate, { ...base, actors: { room: { allow, methods: { post: short } } } });
  // @ts-expect-error The method has an input, so it needs a schema.
  expose(quorate, { ...base, actors: { room: { allow, methods: { rename: true } } } });
  // @ts-expect-error There is no such method.
  expose(quorate, { ...base, actors: { room: { allow, methods: { rename: text, psot: text } } } });
  // @ts-expect-error There is no such kind.
  expose(quorate, { ...base, actors: { room: { allow }, hall: { allow } } });
  // @ts-expect-error There is no such collection.
  expose(quorate, { ...base, actors: { room: { allow, read: { lines: {}, liens: {} } } } });
  // @ts-expect-error `allow` is missing.
  expose(quorate, { ...base, actors: { room: { methods: { rename: text } } } });
  // @ts-expect-error The schema does not fit the workflow.
  expose(quorate, { ...base, workflows: { report: { allow, start: text } } });
  // @ts-expect-error A view cannot be async.
  expose(quorate, { ...base, actors: { room: { allow, view: async ({ state }) => state } } });
  // @ts-expect-error Neither can that of a run.
  expose(quorate, { ...base, workflows: { report: { allow, view: async ({ status }) => status } } });
  // @ts-expect-error Nothing is read.
  expose(quorate, { ...base, actors: { room: { allow, view: ({ collections }) => collections.lines } } });
  const read = { lines: {} };
  // @ts-expect-error Another collection is read.
  expose(quorate, { ...base, actors: { room: { allow, read, view: (one) => one.collections.notes } } });
  // @ts-expect-error The caller has no such field.
  expose(quorate, { ...base, actors: { room: { allow: ({ caller }) => caller.isModerator } } });
  const ofUser = withArgs(true, (_, { caller }: Access<User>) => [caller.id]);
  // @ts-expect-error `identify` returns no such caller.
  expose(quorate, { ...base, actors: { room: { allow, methods: { rename: ofUser } } } });
}

function listQueriesWrongly() {
  const base = { path: '/', identify: () => ({ id: 'ada' }) };
  const [of, allow, view] = ['ticket', () => true, () => 1] as const;
  const query = withArgs(z.object({ age: z.int() }), (): ['byAge'] => ['byAge']);
  expose(quorate, { ...base, queries: { a: { of, query, view, allow: ({ input }) => input.age > 1 } } });
  // @ts-expect-error The input has no such field.
  expose(quorate, { ...base, queries: { a: { of, query, view, allow: ({ input }) => input.name > 1 } } });
  const ofName = (_: { input: { name: string } }) => true;
  // @ts-expect-error The schema does not fit `allow`.
  expose(quorate, { ...base, queries: { a: { of, query, view, allow: ofName } } });
  // @ts-expect-error There is no such kind.
  expose(quorate, { ...base, queries: { a: { of: 'hall', allow, query, view } } });
  // @ts-expect-error Those actors lack the index.
  expose(quorate, { ...base, queries: { a: { of: 'room', allow, query, view } } });
  // @ts-expect-error A view cannot be async.
  expose(quorate, { ...base, queries: { a: { of, allow, query, view: async () => 1 } } });
  // @ts-expect-error A query has no methods.
  expose(quorate, { ...base, queries: { a: { of, allow, query, view, methods: {} } } });
  const a = { of, allow, view };
  // @ts-expect-error There is no such index.
  expose(quorate, { ...base, queries: { a: { ...a, query: withArgs(true, () => ['byName']) } } });
  // @ts-expect-error The field has another type.
  expose(quorate, { ...base, queries: { a: { ...a, query: withArgs(true, () => ['byAge', { to: 1 }]) } } });
  // @ts-expect-error The input has to be an object.
  expose(quorate, { ...base, queries: { a: { ...a, query: withArgs(z.int(), () => ['byAge']) } } });
}

test('expose opens nothing', () => {
  expect(Object.keys(api)).toEqual(['fetch', 'listener']);
  void [useClient, listRightly, listWrongly, listQueriesWrongly];
});
