// @module-tag slow
/** A transaction whose function returns before its own work has ended is not committed in part. */
import { expect, test } from 'vitest';
import type { Kv, Transaction } from '../../src/index.ts';
import { codeOf, onCalmCluster, take } from '../calm-cluster.ts';

const keysIn = async (kv: Kv): Promise<string[]> => (await take(kv.list(''))).map(({ key }) => key);

async function afterMicrotasks(): Promise<void> {
  for (let count = 0; count < 50; count++) await undefined;
}

test.each<[string, (t: Transaction) => Promise<unknown>]>([
  ['a get', (t) => t.get('a')],
  ['a list', (t) => take(t.list(''))],
  ['a get that starts a little later', (t) => afterMicrotasks().then(() => t.get('a'))],
])('it is rejected if %s is in flight', (_, read) =>
  onCalmCluster(async ({ kv }) => {
    for (const early of [['early'], []]) {
      let late: Promise<unknown> | undefined;
      const outcome = kv.transact((t) => {
        for (const key of early) t.put(key, 1);
        late = codeOf(read(t).then(() => t.put('late', 1)));
      });
      await expect(outcome).rejects.toMatchObject({
        code: 'ERR_OPTION_INVALID',
        message: expect.stringContaining('await'),
      });
      // Without an early write, it is the late one that shows the mistake.
      expect([await late, await keysIn(kv)]).toEqual([early.length > 0 ? 'ERR_STOPPED' : undefined, []]);
    }
  })(),
);

test(
  'it is committed whole if its reads were answered, and only their callbacks are left',
  onCalmCluster(async ({ kv }) => {
    await kv.transact(async (t) => {
      void t
        .get('a')
        .then(afterMicrotasks)
        .then(() => t.put('late', 1));
      t.put('early', await t.get('a'));
    });
    expect(await keysIn(kv)).toEqual(['early', 'late']);
  }),
);

test(
  'its own error reaches the caller even if a read is in flight',
  onCalmCluster(async ({ kv }) => {
    expect(await codeOf(kv.transact((t) => Promise.all([t.get('a'), Promise.reject('mine')])))).toBe('mine');
  }),
);

test.each<[string, (t: Transaction) => unknown]>([
  ['an await', async (t) => t.put('late', await t.get('a'))],
  ['Promise.all', async (t) => t.put('late', await Promise.all([t.get('a'), t.get('b')]))],
  ['an await after a catch', async (t) => t.put('late', await t.get('a').catch(() => undefined))],
  ['a second read', async (t) => t.put('late', [await t.get('a'), await t.get('b')])],
])('it is rejected if a write waits behind %s', (_, write) =>
  onCalmCluster(async ({ kv }) => {
    for (const early of [['early'], []]) {
      const outcome = kv.transact((t) => {
        for (const key of early) t.put(key, 1);
        void codeOf(Promise.resolve(write(t)));
      });
      expect([await codeOf(outcome), await keysIn(kv)]).toEqual(['ERR_OPTION_INVALID', []]);
    }
  })(),
);

test(
  'it is rejected if other work lies between a read and its write',
  onCalmCluster(async ({ kv }) => {
    const outcome = kv.transact((t) => {
      t.put('early', 1);
      void t.get('a').then(() => new Promise(() => undefined));
    });
    expect([await codeOf(outcome), await keysIn(kv)]).toEqual(['ERR_OPTION_INVALID', []]);
  }),
);

test(
  'it may start reads that it turns out not to need',
  onCalmCluster(async ({ kv }) => {
    const result = await kv.transact(async (t) => {
      await t.get('a');
      const ahead = [t.get('b'), t.get('c').catch(() => undefined)];
      if (await t.get('a')) return Promise.all(ahead);
      t.put('missing', true);
      return 'not needed';
    });
    expect([result, await keysIn(kv)]).toEqual(['not needed', ['missing']]);
  }),
);

test(
  'it may race its reads if it writes nothing',
  onCalmCluster(async ({ kv }) => {
    await kv.put('a', 1);
    const first = await kv.transact(async (t) => {
      await t.get('a');
      return Promise.any([t.get('a'), t.get('b')]);
    });
    expect(first?.value).toBe(1);
  }),
);
