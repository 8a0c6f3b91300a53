// @module-tag slow
/** A transaction over HTTP reaches only the actors that `allow` has approved. */
import { Cluster } from '@quorate/cluster';
import { defineRejection } from '@quorate/core';
import { connect } from '@quorate/web/browser';
import { expose, withArgs } from '@quorate/web/http';
import { afterAll, expect, expectTypeOf, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import {
  centsOf,
  openWallets,
  patient,
  walletsModule,
} from '../../../services/test/actors/transactions/contract.ts';
import { callerOf, listen, problem } from './app.ts';

const cluster = await Cluster.start({
  nodes: 1,
  storage: 'memory',
  stateMachines: { wallets: walletsModule },
});
afterAll(() => cluster.stop());
const wallets = await openWallets(cluster);
const app = { actors: { wallets } };
const common = { path: '/api', identify: ({ headers }: Request) => ({ id: headers.get('user') ?? 'ada' }) };
const Overdrawn = defineRejection('OVERDRAWN');
const frozen = new Set(['frozen']);
const asked: [id: string, method: string, isFirst: boolean][] = [];
const errors: unknown[] = [];
/** The further ids of `close`, which the server chooses. */
const heirs: string[] = [];
let whileAsking = (_id: string): unknown => undefined;

const api = expose(app, {
  ...common,
  onError: (error) => errors.push(error),
  actors: {
    wallets: {
      async allow({ caller, id, method, isFirst }) {
        asked.push([id, method, isFirst]);
        await whileAsking(id);
        return isFirst ? id.startsWith(caller.id) : !frozen.has(id);
      },
      methods: { add: z.int() },
      transactions: {
        transfer: withArgs(z.object({ to: z.string(), cents: z.int() }), ({ to, cents }) => [[to], cents]),
        balances: withArgs(z.any(), (ids) => [ids]),
        close: withArgs(true, () => [heirs]),
      },
      rejections: [Overdrawn],
      view: ({ state }) => state.cents,
    },
  },
});
const { get, post, watch } = callerOf(api.fetch);
const key = (value: string) => ({ 'idempotency-key': value });

test('allow is asked about every id, and one refusal stops the transaction', async () => {
  await post('wallets/ada1/add', 10);
  expect(await post('wallets/ada1/transfer', { to: 'bob1', cents: 3 })).toEqual([200, 7]);
  const refused = problem(403, 'ERR_NOT_ALLOWED');
  expect(await post('wallets/bob1/transfer', { to: 'ada1', cents: 3 })).toMatchObject(refused);
  expect(await post('wallets/ada1/balances', ['bob1', 'frozen'])).toMatchObject(refused);
  expect(asked.splice(0)).toEqual([
    ['ada1', 'add', true],
    ['ada1', 'transfer', true],
    ['bob1', 'transfer', false],
    ['bob1', 'transfer', true],
    ['ada1', 'balances', true],
    ['bob1', 'balances', false],
    ['frozen', 'balances', false],
  ]);
  expect(await post('wallets/ada1/transfer', { to: 'frozen', cents: 3 })).toMatchObject(refused);
  expect(await post('wallets/ada1/transfer', { to: 'bob1', cents: 8 })).toMatchObject(
    problem(422, 'OVERDRAWN'),
  );
  expect(await centsOf(wallets, 'ada1', 'bob1', 'frozen')).toEqual([7, 3, undefined]);
});

test('invalid ids are the fault of the caller, and an unlisted transaction does not exist', async () => {
  const many = Array.from({ length: 32 }, (_, at) => `${at}`);
  for (const ids of [['ada2'], ['b', 'b'], [''], ['.'], ['\ufeffb'], [5], [['b']], many])
    expect(await post('wallets/ada2/balances', ids)).toMatchObject(problem(400, 'ERR_VALUE_INVALID'));
  expect(await post('wallets/ada2/balances', many.slice(1))).toEqual([200, Array(32).fill(0)]);
  for (const name of ['signUp', 'quorate.transact:transfer'])
    expect(await post(`wallets/ada2/${name}`, ['ada2', 'b'])).toMatchObject(problem(404, 'ERR_NOT_FOUND'));
  expect(errors).toEqual([]);
  expect(await post('wallets/ada2/balances', 'bob')).toMatchObject(problem(500, 'ERR_COMMAND_FAILED'));
  expect(errors.splice(0)).toMatchObject([{ message: expect.stringContaining('further ids first') }]);
});

test('a key counts once, and a later refusal says whether it was used', async () => {
  await wallets.at('ada3', patient).add(10);
  const pay = (to: string, used: string) => post('wallets/ada3/transfer', { to, cents: 1 }, key(used));
  expect([await pay('bob3', 'first'), await pay('bob3', 'first')]).toEqual(Array(2).fill([200, 9]));
  expect(await pay('cy3', 'first')).toMatchObject(problem(422, 'ERR_CONFLICT'));
  frozen.add('bob3');
  expect(await pay('bob3', 'first')).toMatchObject([403, { mayHaveTakenEffect: true }]);
  expect((await pay('bob3', 'second'))[1]).not.toHaveProperty('mayHaveTakenEffect');
  expect(await centsOf(wallets, 'ada3', 'bob3', 'cy3', '.')).toEqual([9, 1, undefined, undefined]);
});

test('a repetition gets the stored result only while every id is allowed, and only for its own caller', async () => {
  await wallets.at('bob5', patient).add(4_711);
  const look = (ids: string[], user = 'ada') => post('wallets/ada5/balances', ids, { ...key('look'), user });
  expect(await look(['bob5'])).toEqual([200, [0, 4_711]]);
  await wallets.at('bob5', patient).add(1);
  expect(await look(['bob5'], 'ad')).toEqual([200, [0, 4_712]]);
  frozen.add('bob5');
  const answers = [await look(['bob5']), await look([]), await look(['cy5'])];
  const conflict = problem(422, 'ERR_CONFLICT');
  expect(answers).toMatchObject([problem(403, 'ERR_NOT_ALLOWED'), conflict, conflict]);
  expect(JSON.stringify(answers)).not.toMatch(/4711|bob5/);
  frozen.delete('bob5');
  expect(await look(['bob5'])).toEqual([200, [0, 4_711]]);
});

test('a repetition for which withArgs picks other ids has no effect, and does not deny the first one', async () => {
  await wallets.at('ada6', patient).add(10);
  const closeFor = (heir: string, used = 'close') => {
    heirs.splice(0, heirs.length, heir);
    return post('wallets/ada6/close', undefined, key(used));
  };
  expect(await closeFor('bob6')).toEqual([200, null]);
  await wallets.at('ada6', patient).add(5);
  expect(await closeFor('cy6')).toMatchObject(problem(422, 'ERR_CONFLICT'));
  expect(await closeFor('frozen')).toMatchObject([403, { mayHaveTakenEffect: true }]);
  expect(await closeFor('ada6')).toMatchObject([400, { mayHaveTakenEffect: true }]);
  expect((await closeFor('ada6', 'unused'))[1]).not.toHaveProperty('mayHaveTakenEffect');
  expect(await centsOf(wallets, 'ada6', 'bob6', 'cy6', 'frozen')).toEqual([5, 10, undefined, undefined]);
});

test('the transaction gets the ids that allow has seen, even if the app changes its array meanwhile', async () => {
  await wallets.at('ada7', patient).add(10);
  heirs.splice(0, heirs.length, 'bob7');
  whileAsking = (id) => id === 'bob7' && heirs.fill('frozen');
  onTestFinished(() => {
    whileAsking = () => undefined;
  });
  expect(await post('wallets/ada7/close')).toEqual([200, null]);
  expect(await centsOf(wallets, 'bob7', 'frozen')).toEqual([10, undefined]);
});

test('the right to pay an actor gives no view of it, and a watcher sees its own side of a transfer', async () => {
  await wallets.at('ada8', patient).add(10);
  const own = await watch(['wallets/ada8']);
  expect(await own.next()).toMatchObject({ view: 10 });
  await post('wallets/ada8/transfer', { to: 'bob8', cents: 3 });
  expect(await own.next()).toMatchObject({ view: 7 });
  expect(await get('wallets/bob8')).toMatchObject(problem(403, 'ERR_NOT_ALLOWED'));
  expect(await (await watch(['wallets/bob8'])).next()).toMatchObject({ problem: { status: 403 } });
  expect(await get('wallets/bob8', { user: 'bob' })).toEqual([200, 3]);
});

test('the client calls a transaction as a method of its first actor', async () => {
  const client = connect<typeof api>(await listen(api.listener));
  const own = client.wallets.at('ada4');
  await own.add(5);
  expect(await own.transfer({ to: 'bob4', cents: 2 })).toBe(3);
  expectTypeOf(own.transfer).toEqualTypeOf<(input: { to: string; cents: number }) => Promise<number>>();
});

test('a wrong listing neither compiles nor starts', () => {
  const allow = () => true;
  expect(() =>
    // @ts-expect-error withArgs is mandatory
    expose(app, { ...common, actors: { wallets: { allow, transactions: { transfer: z.int() } } } }),
  ).toThrow('the result of withArgs');
  expect(() =>
    expose(app, {
      ...common,
      // @ts-expect-error it is a method
      actors: { wallets: { allow, transactions: { add: withArgs(true, () => [[], 1]) } } },
    }),
  ).toThrow('has no transaction "add"');
  expose(app, {
    ...common,
    // @ts-expect-error the further ids are missing
    actors: { wallets: { allow, transactions: { transfer: withArgs(true, () => [1]) } } },
  });
});
