// @module-tag slow
/** What a caller can reach through calls and reads, and what it gets back. */
import { CodedError } from '@quorate/core';
import { DurableActors, defineDurableActor } from '@quorate/services';
import { type Access, expose, withArgs } from '@quorate/web/http';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { base, callerOf, exposeApp, problem, soon, startApp } from './app.ts';
import { Banned } from './room.mjs';

const app = await startApp();
afterAll(() => app.cluster.stop());
const { rooms, reports } = app;
const { send, get, post, watch } = exposeApp(app);
const key = (value: string, user = 'ada') => ({ 'idempotency-key': value, user });
const anybody = { path: '/api', identify: () => ({ id: 'ada' }), onError: () => {} };
const allow = () => true;

describe('bad input', () => {
  const nested = (levels: number) => '['.repeat(levels) + ']'.repeat(levels);
  const streamed = (bytes: number) => new Blob([`"${'a'.repeat(bytes - 2)}"`]).stream();
  const keep = 'room/bad/keep';
  type Row = [string, string, Parameters<typeof send>[1], number, string];
  const invalid = 'ERR_VALUE_INVALID';

  test.each<Row>([
    ['broken JSON', keep, { body: '{"a":' }, 400, invalid],
    ['broken UTF-8', keep, { body: Uint8Array.of(0x22, 0xff, 0x22) }, 400, invalid],
    ['UTF-8 that ends within a character', keep, { body: Uint8Array.of(0x31, 0xe2) }, 400, invalid],
    ['33 levels', keep, { body: nested(33) }, 400, invalid],
    ['30,000 levels', keep, { body: nested(30_000) }, 400, invalid],
    ['a field __proto__', keep, { body: '[{"__proto__":{}}]' }, 400, invalid],
    ['half a surrogate pair', keep, { body: '"\\ud800"' }, 400, invalid],
    ['half a surrogate pair in a name', keep, { body: '{"\\ud800":1}' }, 400, invalid],
    ['1e999', keep, { body: '[1e999]' }, 400, invalid],
    ...['%EF%BB%BF%25EF%25BB%25BFa%252Fb', '%00', '%EF%BB%BFa', '%ff', '', 'é'.repeat(513)].map(
      (id): Row => [`the id "${id.slice(0, 12)}"`, `room/${id}/keep`, { body: '1' }, 400, invalid],
    ),
    ...['', 'k'.repeat(257), 'é'].map(
      (one): Row => [`the key "${one.slice(0, 9)}"`, keep, { body: '1', headers: key(one) }, 400, invalid],
    ),
    ...['[]', '{"topics":[]}', '{"topics":[1]}', '{"topics":["room/a"],"streamMs":"1"}'].map(
      (body): Row => [`a watch of ${body}`, 'watch', { body }, 400, invalid],
    ),
    ['201 topics', 'watch', { body: JSON.stringify({ topics: Array(201).fill('room/a') }) }, 400, invalid],
    ['an input that the schema refuses', 'room/bad/post', { body: '1' }, 400, 'INVALID_INPUT'],
    ['a call that is not allowed', 'room/staff/post', { body: '"a"' }, 403, 'ERR_NOT_ALLOWED'],
    ['a read that is not allowed', 'room/staff', {}, 403, 'ERR_NOT_ALLOWED'],
    ...['hall/a/post', 'constructor/a/post', '__proto__/a/post', 'room', 'room/a/post/more', '../other/a/b']
      .concat(
        ['ban', 'wipe', 'view', 'constructor', '__proto__', 'toString', ''].map((one) => `room/bad/${one}`),
      )
      .concat(['remove', 'retry', 'result', 'notify', 'append'].map((one) => `report/bad/${one}`))
      .map((path): Row => [`the path ${path}`, path, { body: '[]' }, 404, 'ERR_NOT_FOUND']),
    ['a notice for an unknown run', 'report/bad/approve', { body: 'true' }, 404, 'ERR_NOT_FOUND'],
    ['GET of a method', keep, {}, 405, 'ERR_NOT_ALLOWED'],
    ['POST of a view', 'room/bad', { body: '1' }, 405, 'ERR_NOT_ALLOWED'],
    ['a preflight', keep, { method: 'OPTIONS' }, 405, 'ERR_NOT_ALLOWED'],
    ['a body over 64 KiB', keep, { body: streamed(65_537) }, 413, invalid],
    [
      'such a length',
      keep,
      { body: new ReadableStream(), headers: { 'content-length': '65537' } },
      413,
      invalid,
    ],
    ['a watch over 1 MiB', 'watch', { body: streamed(2 ** 20 + 1) }, 413, invalid],
    ...['text/plain', 'application/x-www-form-urlencoded', 'text/plain; application/json', ''].map(
      (type): Row => [
        `the type "${type}"`,
        keep,
        { body: '1', headers: { 'content-type': type } },
        415,
        invalid,
      ],
    ),
  ])('%s', async (_, path, init, status, code) => {
    const response = await send(path, init);
    expect(response.status).toBe(status);
    expect(response.headers.get('content-type')).toBe('application/problem+json');
    expect([...response.headers.keys()].filter((name) => name.startsWith('access-control-allow'))).toEqual(
      [],
    );
    const text = expect.any(String);
    expect(await response.json()).toMatchObject({ status, code, title: text, detail: text });
    expect(await rooms.get('bad')).toBeUndefined();
  });

  test('what is just within the limits is stored', async () => {
    for (const body of [nested(32), streamed(65_536), `"\uFEFF${'a'.repeat(99)}"`, '{"constructor":1}'])
      expect((await send(`room/${'é'.repeat(512)}/keep`, { body, headers: {} })).status).toBe(200);
    const fractions = Array(384 * 256 - 1).fill(0.1);
    const largest = exposeApp(app, { bodyBytesMax: 384 * 1_024 });
    expect((await largest.post('room/large/keep', fractions, key('k'.repeat(256))))[0]).toBe(200);
  });

  test('without a caller, the answer does not show what is listed', async () => {
    const stranger = exposeApp(app, { identify: () => undefined });
    for (const path of ['room/a/post', 'hall/a/post', 'watch'])
      expect(await stranger.post(path, 'a')).toMatchObject(problem(401, 'ERR_NOT_ALLOWED'));
  });

  test('the issues of a schema have only paths and messages', async () => {
    const methods = { keep: z.object({ list: z.array(z.int()) }) };
    const api = expose(app, { ...anybody, actors: { room: { allow, methods } } });
    const [, body] = await callerOf(api.fetch).post('room/bad/keep', { list: Array(50).fill('a') });
    const issues = Array.from({ length: 20 }, (_, at) => ({
      path: ['list', at],
      message: expect.any(String),
    }));
    expect(body).toHaveProperty('details', { issues });
  });
});

describe('nothing is reachable unless it is listed and allowed', () => {
  test.each([1, 'true', {}, undefined, Promise.resolve('yes')])(
    'allow does not permit with %o',
    async (value) => {
      const loose = exposeApp(app, { allow: () => value as boolean });
      expect(await loose.post('room/loose/post', 'a')).toMatchObject(problem(403, 'ERR_NOT_ALLOWED'));
    },
  );

  test('allow sees each call, read and topic', async () => {
    const seen: unknown[] = [];
    const note = ({ request, caller, kind, id, method }: Access) =>
      seen.push([request.method, caller.id, kind, id, method]) > 0;
    const one = exposeApp(app, { allow: note });
    await one.post('room/a%20b/post', 'a');
    await one.get('report/c');
    await (await one.watch(['room/d', 'room/e'])).next();
    expect(seen).toEqual([
      ['POST', 'ada', 'room', 'a b', 'post'],
      ['GET', 'ada', 'report', 'c', 'view'],
      ['POST', 'ada', 'room', 'd', 'view'],
      ['POST', 'ada', 'room', 'e', 'view'],
    ]);
  });

  test('a kind without a view cannot be read, and one that is not listed is not served', async () => {
    const bare = callerOf(expose(app, { ...anybody, actors: { room: { allow } } }).fetch);
    for (const topic of ['room/a', 'report/a']) {
      expect(await bare.get(topic)).toMatchObject(problem(404, 'ERR_NOT_FOUND'));
      expect(await (await bare.watch([topic])).next()).toMatchObject({ problem: { status: 404 } });
    }
  });

  test('neither the schema nor withArgs runs for a caller who is not allowed', async () => {
    const ran = vi.fn(() => true);
    const methods = { keep: withArgs(z.unknown().refine(ran), () => [ran()]) };
    const api = expose(app, { ...anybody, actors: { room: { allow: () => false, methods } } });
    expect(await callerOf(api.fetch).post('room/a/keep', 1)).toMatchObject(problem(403, 'ERR_NOT_ALLOWED'));
    expect(ran).not.toHaveBeenCalled();
  });
});

describe('arguments and results', () => {
  test('a method gets only the output of its schema, nothing for true, or what withArgs makes', async () => {
    const serve = async (keep: z.ZodType | true) => {
      const api = expose(app, { ...anybody, actors: { room: { allow, methods: { keep } } } });
      return callerOf(api.fetch).post('room/args/keep', { name: ' a ', isAdmin: true });
    };
    expect(await serve(z.object({ name: z.string().trim() }))).toEqual([200, { name: 'a' }]);
    expect(await serve(true)).toEqual([200, null]);
    await post('room/args/post', 'hello', { user: 'bob' });
    expect(await get('room/args')).toEqual([200, ['bob: hello']]);
  });

  test('a notice of false arrives as false', async () => {
    expect(await post('report/no/start', 5)).toEqual([200, null]);
    expect(await post('report/no/approve', false)).toEqual([200, null]);
    expect(await reports.at('no').result()).toBe(false);
  });

  test('values that JSON lacks become texts, arrays and null', async () => {
    const value = [
      new Date(0),
      2n ** 64n,
      Buffer.from('hi'),
      new Map([[1, new Set(['a'])]]),
      Number.NaN,
      undefined,
    ];
    const methods = { keep: withArgs(true, () => [value]) };
    const api = expose(app, { ...anybody, actors: { room: { allow, methods } } });
    const json = ['1970-01-01T00:00:00.000Z', '18446744073709551616', 'aGk=', [[1, ['a']]], null, null];
    expect(await callerOf(api.fetch).post('room/values/keep')).toEqual([200, json]);
  });
});

describe('keys', () => {
  test('a key takes effect once, belongs to its caller, and may be quoted', async () => {
    const attempts = [key('k'), key('k'), key('"k"')].map((one) => post('room/keys/post', 'a', one));
    expect(await Promise.all(attempts)).toEqual(Array(3).fill([200, 1]));
    expect(await post('room/keys/keep', 'own', key('k', 'bob'))).toEqual([200, 'own']);
    expect(await post('room/keys/post', 'b', key('k'))).toMatchObject(problem(422, 'ERR_CONFLICT'));
    expect(await get('room/keys')).toEqual([200, ['ada: a']]);
  });

  test('the stored form of a key never changes', async () => {
    await rooms
      .at('stored', { idempotencyKey: 'kQ18zIRhhN0nJHEUiBplzEM9N63mwj3l5nT_lGBTXVU' })
      .post('ada', 'a');
    expect(await post('room/stored/post', 'a', key('order:17'))).toEqual([200, 1]);
  });

  test('a rejection stays the answer to its key', async () => {
    await rooms.at('kept').ban(['ada']);
    const refusal = await post('room/kept/post', 'a', key('k'));
    await rooms.at('kept').ban([]);
    expect(refusal).toMatchObject(problem(422, 'BANNED'));
    expect(await post('room/kept/post', 'a', key('k'))).toEqual(refusal);
    expect(await post('room/kept/post', 'a', key('other'))).toEqual([200, 1]);
  });

  test('a round is appended once for each key', async () => {
    await post('report/rounds/start', 5);
    expect(await post('report/rounds/say', 'a', key('1'))).toEqual([200, 0]);
    expect(await post('report/rounds/say', 'a', key('1'))).toEqual([200, 0]);
    expect(await post('report/rounds/say', 'a', key('2'))).toEqual([200, 1]);
    expect(await post('report/rounds/say', 'b', key('2'))).toMatchObject(problem(422, 'ERR_CONFLICT'));
    expect(await post('report/rounds/start', 6)).toMatchObject(problem(409, 'ERR_CONFLICT'));
    expect(await post('report/rounds/cancel')).toEqual([200, null]);
    expect(await post('report/rounds/say', 'c', key('3'))).toMatchObject(problem(409, 'ERR_CONFLICT'));
  });
});

describe('only listed rejections get out', () => {
  const failed = {
    status: 500,
    title: 'Internal Server Error',
    code: 'ERR_COMMAND_FAILED',
    detail: 'The server has failed.',
  };

  test('a listed rejection has its code, message and details, also from withArgs', async () => {
    await rooms.at('banned').ban(['ada']);
    const fields = { status: 422, code: 'BANNED', detail: 'You are banned.', details: { author: 'ada' } };
    expect(await post('room/banned/post', 'a')).toMatchObject([422, fields]);
    const keep = withArgs(true, (): [1] => {
      throw new Banned('You are banned.', { author: 'ada' });
    });
    const api = expose(app, {
      ...anybody,
      actors: { room: { allow, methods: { keep }, rejections: [Banned] } },
    });
    expect(await callerOf(api.fetch).post('room/a/keep')).toMatchObject([422, fields]);
  });

  test.each(['unlisted', 'ENOENT', 'ERR_NOT_FOUND', 'ERR_CONFLICT'])(
    'a method that throws %s',
    async (how) => {
      const { post, errors } = exposeApp(app);
      expect(await post('room/a/fail', how, key(how))).toEqual([500, failed]);
      expect(errors).toMatchObject([{ message: expect.stringContaining('a secret') }]);
    },
  );

  test.each(['identify', 'allow', 'view', 'args'])('an error of %s', async (step) => {
    const [errors, thrown] = [[] as unknown[], new CodedError('ERR_NOT_FOUND', 'a secret')];
    const at = <Value>(name: string, value: Value): Value => {
      if (name === step) throw thrown;
      return value;
    };
    const api = expose(app, {
      path: '/api',
      identify: async () => at('identify', { id: 'ada' }),
      onError: (error) => errors.push(error),
      actors: {
        room: {
          allow: async () => at('allow', true),
          methods: { keep: withArgs(true, async () => [at('args', 1)]) },
          view: () => at('view', 1),
        },
      },
    });
    const { post, get } = callerOf(api.fetch);
    await rooms.at('a').keep(1);
    expect(await (step === 'view' ? get('room/a') : post('room/a/keep'))).toEqual([500, failed]);
    expect(errors).toEqual([thrown]);
  });

  test('a listed rejection whose details are circular gives 500', async () => {
    const keep = withArgs(true, (): [1] => {
      const details = { author: 'ada' };
      throw new Banned('You are banned.', Object.assign(details, { details }));
    });
    const actors = { room: { allow, methods: { keep }, rejections: [Banned] } };
    const api = expose(app, { ...anybody, actors, onError: () => undefined });
    expect(await callerOf(api.fetch).post('room/a/keep')).toEqual([500, failed]);
  });

  test('a caller without an id, and a logger that fails, give 500', async () => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => {});
    const broken = exposeApp(app, { identify: () => ({ id: '' }), onError: () => Promise.reject('full') });
    expect(await broken.get('room/a')).toEqual([500, failed]);
    await expect.poll(() => logged.mock.calls).toEqual([['full']]);
    logged.mockRestore();
  });
});

describe('the rights to a run follow from its input', () => {
  const bob = { user: 'bob' };

  test("another caller can neither read, notify nor cancel somebody's run", async () => {
    await post('report/own/start', 5);
    expect(await get('report/own')).toMatchObject([200, { cents: 5 }]);
    const attempts = [
      get('report/own', bob),
      post('report/own/approve', true, bob),
      post('report/own/cancel', 1, bob),
    ];
    expect(await Promise.all(attempts)).toMatchObject(Array(3).fill(problem(403, 'ERR_NOT_ALLOWED')));
  });

  test('a watch of an unused id does not show the run that another caller starts', async () => {
    const [own, other] = [await watch(['report/later']), await watch(['report/later'], bob)];
    for (const stream of [own, other]) expect(await stream.next()).toMatchObject({ view: null });
    await post('report/later/start', 5);
    expect(await own.next()).toMatchObject({ view: { cents: 5 } });
    expect(await other.next()).toMatchObject({ event: 'problem', problem: { status: 403 } });
  });

  test('a run comes with its input without a read of its history, and a wrapper of the workflow shows the same', async () => {
    await post('report/read/start', 5);
    await reports.at('read').cancel();
    await reports.at('read').result().catch(String);
    const history = vi.spyOn(reports, 'history');
    const expected = [200, { status: 'cancelled', cents: 5 }];
    expect(await get('report/read')).toEqual(expected);
    expect(history).not.toHaveBeenCalled();
    const report = new Proxy(reports, { get: (target, name) => Reflect.get(target, name)?.bind(target) });
    const wrapped = exposeApp({ ...app, workflows: { report } });
    expect([await wrapped.get('report/read'), await wrapped.get('report/none')]).toEqual([
      expected,
      [200, null],
    ]);
    history.mockRestore();
  });

  test('a call for an unused id does not reach a run that starts while it is checked', async () => {
    const racing = exposeApp(app, { allow: ({ id }) => post(`report/${id}/start`, 5).then(() => true) });
    expect(await racing.post('report/raced/approve', true, bob)).toMatchObject(problem(404, 'ERR_NOT_FOUND'));
  });

  test('a body that arrives late is checked against the run of that time', async () => {
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
    await post('report/slow/start', 5, bob);
    const answer = send('report/slow/approve', { body: readable, headers: bob });
    await get('report/slow', bob);
    await reports.at('slow').remove({ force: true });
    await post('report/slow/start', 5);
    await new Blob(['true']).stream().pipeTo(writable);
    expect((await answer).status).toBe(403);
  });
});

describe('Prefer: wait', () => {
  const waiting = { prefer: 'respond-async, wait=30' };

  test('it counts as a watch, and ends with the run, its time or its caller', async () => {
    const { api, get } = exposeApp(app, { watchesMax: 10 });
    const watched = vi.spyOn(reports, 'watch');
    await post('report/wait/start', 5);
    expect(await get('report/wait', { prefer: 'wait=1' })).toMatchObject([200, { status: 'waiting' }]);

    const leaving = new AbortController();
    const init = { headers: { user: 'ada', ...waiting }, signal: leaving.signal };
    const left = api.fetch(new Request(`${base}/report/wait`, init));
    await expect.poll(() => watched.mock.calls.length, soon).toBe(2);
    expect(await get('report/wait', waiting)).toMatchObject(problem(429, 'ERR_OVERLOADED'));
    leaving.abort();
    await left;

    const ended = get('report/wait', waiting);
    await expect.poll(() => watched.mock.calls.length, soon).toBe(3);
    await post('report/wait/approve', true);
    expect(await ended).toEqual([200, { status: 'completed', result: true, cents: 5 }]);
    watched.mockRestore();
  }, 25_000);

  test('a run that the view hides is answered at once, like an unknown one', async () => {
    await post('report/hidden/start', -1);
    for (const id of ['hidden', 'unknown']) expect(await get(`report/${id}`, waiting)).toEqual([200, null]);
  }, 25_000);
});

test('a method that the opened actors lack is found at the start', () => {
  const actors = { room: { allow, methods: { psot: true } } };
  expect(() => Reflect.apply(expose, undefined, [app, { ...anybody, actors }])).toThrow('no method "psot"');
});

test('a new method gets 503 while the process that runs the actors lacks it', async () => {
  const later = defineDurableActor({ state: {}, methods: { added: () => 1 } });
  await using room = await DurableActors.open(app.cluster, 'room', later);
  const api = expose(
    { actors: { room } },
    { ...anybody, actors: { room: { allow, methods: { added: true } } } },
  );
  expect(await callerOf(api.fetch).post('room/a/added')).toMatchObject(problem(503, 'ERR_UPGRADE_PENDING'));
});
