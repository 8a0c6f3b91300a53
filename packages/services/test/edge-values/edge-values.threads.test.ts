// @module-tag slow
/** A value is fixed when the call is made, and comes back as it was, by every way in and out. */
import assert from 'node:assert';
import { Cluster } from '@quorate/cluster';
import type { CodedError } from '@quorate/core';
import {
  AvailableKv,
  type DurableActorDefinition,
  DurableActors,
  Jobs,
  Kv,
  Locks,
  Names,
} from '@quorate/services';
import { Database } from '@quorate/sql';
import { expect, test } from 'vitest';
import { all } from '../../../core/test/sequences.ts';
import { Children } from '../processes/child.ts';

type Echo = DurableActorDefinition<
  { value?: unknown; replies: object },
  Record<'keep' | 'fail' | 'pass', (actor: never, value: unknown) => unknown>
>;

const patient = { timeoutMs: 60_000 };
const task = new URL('./echo-task.mjs', import.meta.url);
const modules = {
  stateMachine: new URL('./keeper.mjs', import.meta.url),
  stateMachines: { echo: new URL('./echo-actor.mjs', import.meta.url) },
};
const echo: Echo = (await import(modules.stateMachines.echo.href)).default;

const unchanged: unknown[] = [
  ...[null, false, 0, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, Number.MIN_VALUE],
  ...[2 ** 32, -(2 ** 53), 0n, -(2n ** 70n)],
  ...['', '\0', '\ufeff', `\ufeff${'id,name\n'.repeat(10)}`, '\ufffd😀'],
  ...[new Uint8Array(0), Uint8Array.of(0xc0), Buffer.alloc(0), Buffer.from('hi')],
  ...[new Date(0), new Date(-1), new Date(8.64e15)],
  ...[[], {}, [undefined], { constructor: 1, '': undefined }, new Map(), new Set([Number.NaN])],
];
/** Each value with what it arrives as. The manual names the two that differ. */
const bare = [
  ...unchanged.map((value) => [value, value]),
  [-0, 0],
  [Object.assign(Object.create(null), { a: 1 }), { a: 1 }],
];
const nested = (value: unknown) => ({ list: [value], map: new Map([[value, new Set([value])]]) });
const values = bare.flatMap(([given]) => [given, nested(given)]);
const expected = bare.flatMap(([, arrived]) => [arrived, nested(arrived)]);
const ids = values.map((_, at) => String(at).padStart(2, '0'));

const forEach = <Result>(run: (id: string, value: unknown) => Promise<Result>): Promise<Result[]> =>
  Promise.all(ids.map((id, at) => run(id, values[at])));
const thrownBy = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => expect.unreachable(),
    ({ details }: CodedError) => Object(details['details']).value,
  );

async function requireAll(ways: Record<string, Promise<unknown[]>>): Promise<void> {
  const found = await Promise.all(Object.values(ways));
  for (const [at, way] of Object.keys(ways).entries())
    assert.deepStrictEqual({ [way]: found[at] }, { [way]: expected });
}

async function start(directory: string) {
  const cluster = await Cluster.start({ ...modules, nodes: 1, storage: { directory } });
  const [kv, names, jobs] = await Promise.all([
    Kv.open(cluster, patient),
    Names.open(cluster, patient),
    Jobs.open(cluster, { ...patient, concurrency: 1 }),
  ]);
  const actors = await DurableActors.open(cluster, 'echo', echo, { ...patient, jobs });
  return { cluster, kv, names, jobs, actors, [Symbol.asyncDispose]: () => cluster.stop() };
}

async function requireStored({ cluster, kv, names, jobs, actors }: Awaited<ReturnType<typeof start>>) {
  const listed = async (prefix: string) => (await all(kv.list(prefix, patient))).map(({ value }) => value);
  const replies = (name: string) =>
    forEach(async (id) => Object((await actors.get(id, patient))?.replies)[name]);
  await requireAll({
    state: cluster.query('kept', patient) as Promise<unknown[]>,
    get: forEach(async (id) => (await kv.get(`put/${id}`, patient))?.value),
    list: listed('put/'),
    transaction: listed('transact/'),
    'put of a task': listed('task/'),
    name: forEach(async (id) => (await names.read(`/${id}`, patient))?.contents),
    job: forEach(async (id) => (await jobs.get(`task/${id}`, patient))?.result),
    'list of jobs': all(jobs.list({ limit: ids.length })).then((found) => found.map(({ result }) => result)),
    actor: forEach(async (id) => (await actors.get(id, patient))?.value),
    message: all(actors.list('to ', patient)).then((found) => found.map(({ state }) => state.value)),
    reply: replies('value'),
    'context of a reply': replies('context'),
    'error of a reply': replies('error'),
    'job of an actor': replies('job'),
  });
}

test('edge values, bare and nested, come back as they were, also after a restart', async ({
  onTestFinished,
}) => {
  const { folder } = new Children(onTestFinished);
  {
    await using app = await start(folder);
    const { cluster, kv, names, jobs, actors } = app;
    await using locks = await Locks.open(cluster, patient);
    await using available = await AvailableKv.open(cluster, patient);
    await Promise.all([
      forEach((id, value) => kv.put(`put/${id}`, value, patient)),
      forEach((id, value) => kv.transact((t) => t.put(`transact/${id}`, value), patient)),
      forEach((id, value) => names.write(`/${id}`, value, patient)),
      forEach((id, value) => jobs.enqueue(task, value, { ...patient, id: `task/${id}` })),
      forEach((id, value) => locks.acquire(id, { ...patient, value })),
      forEach((id, value) => available.put(id, value, patient)),
    ]);
    await requireAll({
      result: forEach((_, value) => cluster.propose({ value }, patient)),
      answer: forEach((_, value) => cluster.query({ value }, patient)),
      'error of a command': forEach((_, value) => thrownBy(cluster.propose({ value, fails: true }, patient))),
      'error of a query': forEach((_, value) => thrownBy(cluster.query({ value, fails: true }, patient))),
      watch: forEach(async (id) => {
        for await (const { value } of kv.watch(`put/${id}`, { initial: true })) return value;
        return expect.unreachable();
      }),
      lock: all(locks.list('', patient)).then((found) => found.map(({ holders }) => holders[0]?.value)),
      available: forEach(async (id) => (await available.get(id, patient)).values[0]),
      wait: forEach((id) => jobs.wait(`task/${id}`, patient)),
      map: all(jobs.map(task, values, patient)),
      run: forEach((_, value) => jobs.run(task, value, patient)),
      progress: forEach(
        (_, value) =>
          new Promise((onProgress, reject) => jobs.run(task, value, { onProgress }).catch(reject)),
      ),
      'result of an actor': forEach((id, value) => actors.at(id, patient).keep(value)),
      'error of an actor': forEach((id, value) => thrownBy(actors.at(id, patient).fail(value))),
    });
    await forEach(async (id, value) => {
      await actors.at(id, patient).pass(value);
      for await (const state of actors.watch(id, patient))
        if (Object.keys(state?.replies ?? {}).length === 4) break;
    });
    await requireStored(app);
  }
  await using restarted = await start(folder);
  await requireStored(restarted);
});

test('a call does not see what its caller changes afterwards', async () => {
  await using cluster = await Cluster.start({ ...modules, nodes: 1, storage: 'memory' });
  await using actors = await DurableActors.open(cluster, 'echo', echo, patient);
  const database = await Database.open(cluster, 'blobs', patient);
  const create = () => ({
    list: [{ n: 1 }],
    bytes: Buffer.of(1),
    date: new Date(1),
    map: new Map([[1, [1]]]),
  });
  const value = create();
  const options: { timeoutMs: number; signal?: AbortSignal } = { ...patient };
  const calls = [
    cluster.propose({ value }, options),
    cluster.query({ value }, options),
    actors.at('a', options).keep(value),
  ];
  const rows = database.stream('select hex(?) as hex', [value.bytes], options);
  const executed = database.execute('select hex(?)', [value.bytes], options);
  const listed = actors.list('', options);
  Object.assign(value.list[0] ?? {}, { n: 2 });
  value.bytes.fill(2);
  value.date.setTime(2);
  value.map.get(1)?.push(2);
  options.signal = AbortSignal.abort();
  assert.deepStrictEqual(await Promise.all(calls), calls.map(create));
  expect([await all(rows), (await executed).rows]).toEqual([[{ hex: '01' }], [['01']]]);
  expect(await all(listed)).toMatchObject([{ id: 'a' }]);
});
