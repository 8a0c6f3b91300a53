/** Rejections and the errors of validators, as callers and reply handlers receive them. */
import { defineRejection, InvalidInput } from '@quorate/consensus';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { invalidInputOf } from '../../src/actors/thread/invalid-input.ts';
import { DurableActors, defineDurableActor, defineTask, Jobs, type Reply } from '../../src/index.ts';
import { builtInServices, simulatedWorkerModules } from '../../src/internal.ts';
import { storage, ways } from './ways.ts';

const OverLimit = defineRejection<{ note: string }>('OVER_LIMIT');
const overLimit = (details: object) => ({ code: 'OVER_LIMIT', message: 'Too much.', details });
const issue = { path: ['lines', 0], message: 'Too small' };
const invalid = { code: 'INVALID_INPUT', message: 'Invalid.', details: { issues: [issue] } };
const withIssues = (issues: unknown, more = {}) => Object.assign(new TypeError('Invalid.'), { issues }, more);

const methods = {
  reject(_: unknown, note: string) {
    throw new OverLimit('Too much.', { note });
  },
  validate() {
    throw withIssues([{ ...issue, input: 'a password' }]);
  },
};
const task = new URL('reject.js', import.meta.url);
const versioned = defineDurableActor({ version: 1, state: {}, methods });
const order = defineDurableActor({
  state: { found: [] as unknown[] },
  tasks: { task },
  methods: {
    ...methods,
    ask({ send, enqueue }) {
      send('order', 'other', { reply: 'note' })['reject']?.('sent');
      send('order', 'other', { reply: 'note' })['validate']?.();
      enqueue('task', null, { reply: 'note', retries: 0, delayMs: 1_000 });
    },
  },
  replies: {
    note({ state }, reply: Reply) {
      if (!reply.ok) state.found.push(OverLimit.from(reply.error) ?? InvalidInput.from(reply.error));
    },
  },
});
const stateMachines = { order: new URL('simulated:order'), versioned: new URL('simulated:versioned') };
const modules = {
  'simulated:order': order,
  'simulated:versioned': versioned,
  ...simulatedWorkerModules([[task, defineTask(() => methods.reject(null, 'lost'))]]),
};

test.for([
  ['members', storage],
  ['etcd', ways.etcd[0]?.[1].storage ?? expect.unreachable()],
  ['PostgreSQL', { postgres: 'postgres://simulated/app' }],
] as const)('on %s, a rejection is found after a call, a message and a job', ([, storage]) => {
  const world = new World({ seed: 1 });
  const script = async () => {
    const process = world.machine('a').spawn({ modules, services: builtInServices });
    const cluster = await process.start({ storage, stateMachines });
    const jobs = await Jobs.open(cluster);
    const orders = await DurableActors.open(cluster, 'order', order, { jobs });
    const one = orders.at('one');
    await expect(one.reject('')).rejects.toMatchObject({ code: 'ERR_COMMAND_FAILED' });
    expect(await one.reject('called').catch(OverLimit.from)).toEqual(overLimit({ note: 'called' }));
    expect(await one.reject('x'.repeat(20_000)).catch(OverLimit.from)).toEqual(overLimit({}));
    expect(await one.validate().catch(InvalidInput.from)).toEqual(invalid);
    expect(await jobs.run(task, null, { retries: 0 }).catch(OverLimit.from)).toEqual(overLimit({}));
    await one.ask();
    await world.sleep(3_000);
    expect((await orders.get('one'))?.found).toEqual([overLimit({ note: 'sent' }), invalid, overLimit({})]);

    const replayed = (await DurableActors.open(cluster, 'versioned', versioned)).at('one');
    expect(await replayed.reject('called').catch(OverLimit.from)).toEqual(overLimit({ note: 'called' }));
    expect(process.warnings.filter((line) => line.includes('threw'))).toEqual([]);
    await expect(replayed.validate()).rejects.not.toHaveProperty('details.code');
  };
  return world.complete('the script', script()).finally(() => world.end());
});

const issuesOf = (issues: unknown) => InvalidInput.from(invalidInputOf(withIssues(issues)))?.details.issues;

test('a path may be missing, or have objects and symbols', () => {
  const path = [{ key: 'lines', input: 'a password' }, { key: 0 }, { key: null }, Symbol('id')];
  expect(issuesOf([{ message: 'a' }, { message: 'b', path }])).toEqual([
    { message: 'a', path: [] },
    { message: 'b', path: ['lines', 0, 'null', 'Symbol(id)'] },
  ]);
});

test('many or long issues are shortened, but the first always remains', () => {
  const long = '\0'.repeat(10_000);
  expect(issuesOf(Array(1_000).fill(issue))).toHaveLength(20);
  expect(issuesOf(Array(20).fill({ message: long, path: Array(1_000).fill(long) }))).toHaveLength(1);
});

test('other errors stay as they are', () => {
  const lists = [undefined, [], 'text', [issue, { title: 'a bug' }], [{ message: 'a', path: 'a.b' }]];
  const coded = [withIssues([issue], { code: 'MINE' }), withIssues([issue], { details: {} })];
  for (const other of [null, ...coded, ...lists.map((list) => withIssues(list))])
    expect(invalidInputOf(other)).toBeUndefined();
});
