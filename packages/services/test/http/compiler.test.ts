/** The compiler has to accept these lines and refuse the marked ones, which `npm run lint` checks. */
import type { IncomingMessage } from 'node:http';
import { expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';
import { connect } from '../../src/browser/index.ts';
import type { Embedded } from '../../src/embed/index.ts';
import { type Access, expose, withArgs } from '../../src/http/index.ts';
import { collection, defineDurableActor, defineWorkflow } from '../../src/index.ts';

const room = defineDurableActor({
  state: { owner: '' },
  collections: { lines: collection<number, string>(), notes: collection<number, string>() },
  methods: {
    post: (_, author: string, text: string) => author.length + text.length,
    rename: (_, _name: string) => {},
    stats: () => ({ at: new Date(0), big: 1n, seen: new Map([['a', new Set([1])]]) }),
  },
});
const report = defineWorkflow({ steps: {}, run: async (_, input: { owner: string }) => input.owner.length });

interface User {
  id: string;
  isModerator: boolean;
}

type App = Embedded<{ room: typeof room; other: typeof room }, object, { report: typeof report }>;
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
        post: withArgs(z.string(), (text, { caller }) => [caller.id, text]),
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
      view: ({ state }) => state,
    },
  },
  workflows: {
    report: {
      allow: ({ run, caller }) => caller.isModerator || run?.input.owner === caller.id,
      start: withArgs(true, (_, { caller }) => [{ owner: caller.id }]),
      notices: { decide: z.boolean(), ping: true },
      rounds: { say: z.string() },
      view: ({ status, result, input }, caller) => ({ status, result, isOwn: input.owner === caller.id }),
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
  expectTypeOf(await client.other.get('lobby')).toEqualTypeOf<{ owner: string } | null>();
  expectTypeOf(await client.other.at('lobby').rename()).toEqualTypeOf<null>();
  expectTypeOf([await run.start(), await run.decide(false), await run.ping()]).toEqualTypeOf<null[]>();
  expectTypeOf(await run.say('hello')).toEqualTypeOf<number>();
  const view = await client.report.watch('1').until((view) => view?.status === 'completed');
  expectTypeOf(view?.result).toEqualTypeOf<number | undefined>();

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
    actors: { room: { allow: ({ caller }) => caller.url === '/' } },
  });
  expose(quorate, {
    path: '/',
    identify: (request: Request) => userOf(request.headers),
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

test('expose opens nothing', () => {
  expect(Object.keys(api)).toEqual(['fetch', 'listener']);
  void [useClient, listRightly, listWrongly];
});
