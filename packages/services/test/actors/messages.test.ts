// @module-tag slow
/** Messages, replies and the outcomes of jobs on a simulated cluster. */
import { expect, test } from 'vitest';
import { all, upTo } from '../../../core/test/sequences.ts';
import { actorCommandKind } from '../../src/actors/message.ts';
import { intercepted } from '../intercept.ts';
import { patient } from './auction-house.ts';
import { type Banks, openBank, simulateBanks } from './bank.ts';

const calm = (run: (banks: Banks) => Promise<void>) =>
  simulateBanks({ algorithm: 'raft', seed: 1, faults: false }, run);

test.for([
  ['raft', 1],
  ['multi-paxos', 2],
] as const)('transfers keep their sum and order across crashes: %s, seed %i', ([algorithm, seed]) =>
  simulateBanks({ algorithm, seed }, async ({ cluster, left, counts }) => {
    await using right = await openBank(cluster, 'right');
    const ids = ['left 1', 'left 2', 'right 1', 'right 2'];
    const transfer = (from: string, to: string) =>
      (from.startsWith('left') ? left : right).at(from, patient).transfer(to.slice(0, -2), to);
    for (const node of [...cluster.nodes, ...cluster.nodes]) {
      const calls = ids.flatMap((from) =>
        ids.map(async (to) => {
          for (const _ of upTo(4)) await transfer(from, to);
        }),
      );
      await cluster.sleep(15);
      await cluster.faults.crash(node);
      await cluster.faults.restart(node);
      await Promise.all(calls);
    }
    for (const name of ['left', 'right', 'left'])
      while ((await counts(name)).waitingMessages > 0) await cluster.sleep(100);
    const accounts = [...(await all(left.list('', patient))), ...(await all(right.list('', patient)))];
    expect(accounts.reduce((sum, { state }) => sum + state.balance, 0)).toBe(0);
    const received = Object.fromEntries(ids.map((id) => [id, upTo(8 * cluster.nodes.length)]));
    expect(accounts.map(({ state }) => state.received)).toEqual(ids.map(() => received));
  }),
);

test.for(['left', 'right'])('a reply from %s has the result or the error, and recreates its actor', (bank) =>
  calm(async ({ left, replies }) => {
    const { ask, remove } = left.at('a');
    await Promise.all([
      ask(bank, 'b', 'credit', 5),
      ask(bank, 'b', 'freeze', true),
      ask(bank, 'b', 'credit', 1),
      remove(),
    ]);
    const context = new Set(['b']);
    const thrown = { code: 'FROZEN', details: { since: new Date(0) } };
    expect(await replies('a', 3)).toEqual([
      { ok: true, value: 5, context },
      { ok: true, value: undefined, context },
      { ok: false, error: { message: 'it is frozen', ...thrown }, context },
    ]);
    await left.at('c').freeze(true);
    await expect(left.at('c').credit(1)).rejects.toMatchObject({ details: thrown });
  }),
);

test('a message that fails delays only its pair, and is retried within a minute', () =>
  calm(async ({ cluster, left, stuck, counts, replies }) => {
    await left.at('b').freeze(true);
    for (const to of ['b', 'b', 'c']) await left.at('a').transfer('left', to);
    await cluster.sleep(140_000);
    expect(await stuck('left')).toMatchObject([
      { fromId: 'a', toId: 'b', handler: 'credit', error: 'it is frozen' },
    ]);
    expect(await counts('left')).toMatchObject({ actors: 3, waitingMessages: 2, stuckMessages: 1 });
    await left.at('c').ask('left', 'b', 'freeze', false);
    await replies('c', 1);
    await cluster.sleep(60_000);
    expect((await left.get('b'))?.received).toEqual({ a: [1, 2] });
  }));

test.for([
  ['method', 'right', 'right', 'no method "typo"', 'ERR_ABORTED'],
  ['definition', 'nowhere', 'left', 'nowhere', 'ERR_OUTCOME_UNKNOWN'],
] as const)('a message for a missing %s waits until an operator drops it', ([, to, holder, error, code]) =>
  calm(async ({ cluster, left, group, stuck, replies }) => {
    await left.at('a').ask(to, 'b', 'typo');
    await cluster.sleep(10_000);
    const [message] = await stuck(holder);
    expect(message).toMatchObject({ from: 'left', to, error: expect.stringContaining(error) });
    for (const wasWaiting of [true, false])
      expect(await (await group(holder)).propose([actorCommandKind.dropMessage, message?.number])).toBe(
        wasWaiting,
      );
    expect(await replies('a', 1)).toMatchObject([{ ok: false, error: { code } }]);
    expect(await stuck(holder)).toEqual([]);
  }),
);

test('messages continue after their receiver or their sender was removed and created again', () =>
  calm(async ({ cluster, left, replies }) => {
    await left.at('a').ask('right', 'b', 'credit', 5);
    await replies('a', 1);
    await cluster.removeGroup('right');
    await left.at('a').ask('right', 'b', 'credit', 1);
    expect(await replies('a', 2)).toMatchObject([{ value: 5 }, { value: 1 }]);
    await cluster.removeGroup('left');
    await using again = await openBank(cluster, 'left');
    await again.at('a').ask('right', 'b', 'credit', 1);
    await cluster.sleep(5_000);
    expect((await again.get('a'))?.replies).toMatchObject([{ value: 2 }]);
  }));

test('the result or the failure of a job arrives once, although two processes deliver it', () =>
  calm(async ({ cluster, left, open, task, replies, counts }) => {
    task((input: string) => {
      if (input === 'bad') throw Object.assign(new Error('declined'), { code: 'CARD' });
      return [input];
    });
    const jobs = await open();
    await using _one = await openBank(cluster, 'left', jobs);
    await using _other = await openBank(cluster, 'left', jobs);
    for (const id of ['good', 'bad']) await left.at(id).work(id);
    await cluster.sleep(10_000);
    expect(await replies('good', 1)).toEqual([{ ok: true, value: ['good'], context: 'good' }]);
    expect(await replies('bad', 1)).toEqual([
      { ok: false, error: { message: 'declined', code: 'CARD' }, context: 'bad' },
    ]);
    expect(await counts('left')).toMatchObject({ awaitedJobs: 0, waitingJobs: 0 });
  }));

test('the queues keep an outcome until it is delivered, unless its job is removed', () =>
  calm(async ({ cluster, left, open, task, replies }) => {
    task((input: string) => input);
    const jobs = await open();
    const relay = await openBank(cluster, 'left', jobs);
    for (const id of ['removed', 'kept']) await left.at(id).work(id, { delayMs: 5_000, keepMs: 0 });
    await cluster.sleep(2_000);
    await relay.close();
    await cluster.sleep(20_000);
    const [first] = await all(jobs.list({}));
    await jobs.remove(String(first?.id));
    await using _later = await openBank(cluster, 'left', jobs);
    expect(await replies('kept', 1)).toMatchObject([{ value: 'kept' }]);
    expect(await replies('removed', 1)).toMatchObject([{ error: { code: 'ERR_OUTCOME_UNKNOWN' } }]);
    await cluster.sleep(5_000);
    expect(await all(jobs.list({}))).toEqual([]);
  }));

test('the watchers of an actor share a query, but not their states', () =>
  calm(async ({ cluster, left }) => {
    let waits = 0;
    const counting = intercepted(cluster, (call) => {
      if (call[0] === 'get' && call[2] !== undefined) waits++;
    });
    await using bank = await openBank(counting, 'left');
    const watches = upTo(10).map(() => bank.watch('a')[Symbol.asyncIterator]());
    await Promise.all(watches.map((watch) => watch.next()));
    await cluster.sleep(100);
    await watches.pop()?.return?.();
    const next = watches.map(async (watch) => (await watch.next()).value);
    await cluster.sleep(100);
    expect(waits).toBe(1);
    await left.at('a').credit(1);
    const states = await Promise.all(next);
    expect(states).toMatchObject(watches.map(() => ({ balance: 1 })));
    expect(new Set(states).size).toBe(9);
  }));

test('NestJS finds no lifecycle hooks on an actor', () =>
  calm(async ({ left }) => expect(Reflect.get(left.at('a'), 'onModuleInit')).toBeUndefined()));
