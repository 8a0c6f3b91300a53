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
      expect([await late, await keysIn(kv)]).toEqual(['ERR_STOPPED', []]);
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
