/** What transactions promise, wherever the actors are kept. */
import type { GroupSource } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { expect } from 'vitest';
import { upTo } from '../../../../core/test/sequences.ts';
import wallet from './wallet.mjs';

export const patient = { timeoutMs: 60_000 };
export const walletsModule = new URL('./wallet.mjs', import.meta.url);
export const openWallets = (cluster: GroupSource) => DurableActors.open(cluster, 'wallets', wallet, patient);
export type Wallets = Awaited<ReturnType<typeof openWallets>>;
export const keyed = (idempotencyKey: string) => ({ ...patient, idempotencyKey });
export const rejectedWith = (code: string) => ({ code: 'ERR_COMMAND_FAILED', details: { code } });

const misused = (text: string) => ({
  ...rejectedWith('ERR_OPTION_INVALID'),
  message: expect.stringContaining(text),
});

export async function centsOf(wallets: Wallets, ...ids: string[]): Promise<(number | undefined)[]> {
  return await Promise.all(ids.map(async (id) => (await wallets.get(id, patient))?.cents));
}

async function idsIn(wallets: Wallets, prefix: string): Promise<string[]> {
  const ids = [];
  for await (const { id } of wallets.list(prefix, patient)) ids.push(id);
  return ids;
}

/** Each uses ids of its own. The two objects belong to different processes, if there are several. */
export const promises: Record<string, (here: Wallets, there: Wallets) => Promise<void>> = {
  async 'states, timers, entries, indexes and messages commit together, or not at all'(here, there) {
    const ids = ['all/a', 'all/b', 'all/c'];
    await here.at('all/b', patient).add(1_000_000);
    await expect(here.transact(ids, patient).book('first', true)).rejects.toMatchObject(
      rejectedWith('DECLINED'),
    );
    expect(await centsOf(there, ...ids)).toEqual([undefined, 1_000_000, undefined]);
    await here.transact(ids, patient).book('second', false);
    expect(await there.transact(ids, patient).balances()).toEqual([1, 1_000_001, 1]);
    for (const id of ids) {
      const read = await there.read(id, { lines: {} }, patient);
      expect(read?.collections.lines.entries).toEqual([['second', 0]]);
      expect((await there.pending(id, patient)).timers).toMatchObject([{ name: 'interest' }]);
      for await (const copy of there.watch(`${id}'s copy`, patient)) {
        if (copy === undefined) continue;
        expect(copy.notes).toEqual(['second']);
        break;
      }
    }
    const { actors } = await there.query('byCents', { from: 1_000_000 }, patient);
    expect(actors).toMatchObject([{ id: 'all/b', state: { cents: 1_000_001 } }]);
    await here.transact(['all/b', 'all/a'], patient).close();
    expect(await centsOf(there, ...ids)).toEqual([1_000_002, undefined, 1]);
    expect((await there.query('byCents', { from: 1_000_000 }, patient)).actors).toMatchObject([
      { id: 'all/a' },
    ]);
  },

  async 'a key names one transaction in the whole definition'(here, there) {
    await here.at('key/a', patient).add(10);
    const attempts = upTo(8).map((at) =>
      (at % 2 === 0 ? here : there).transact(['key/a', 'key/b'], keyed('pay')).transfer(3),
    );
    expect(await Promise.all(attempts)).toEqual(Array(8).fill(7));
    const conflict = {
      code: 'ERR_CONFLICT',
      message: expect.stringContaining('a key names one transaction'),
    };
    for (const ids of [
      ['key/b', 'key/a'],
      ['key/a', 'key/c'],
      ['key/c', 'key/d'],
    ])
      await expect(there.transact(ids, keyed('pay')).transfer(3)).rejects.toMatchObject(conflict);
    await expect(there.transact(['key/a', 'key/b'], keyed('pay')).transfer(4)).rejects.toMatchObject(
      conflict,
    );
    expect(await there.at('key/a', keyed('pay')).add(1), 'the key of a call is another').toBe(8);

    const refused = () => there.transact(['key/b', 'key/a'], keyed('refused')).transfer(5);
    await expect(refused()).rejects.toMatchObject(rejectedWith('OVERDRAWN'));
    await here.at('key/b', patient).add(100);
    await expect(refused()).rejects.toMatchObject(rejectedWith('OVERDRAWN'));
    expect(await centsOf(here, 'key/a', 'key/b')).toEqual([8, 103]);

    const racing = upTo(6).map((at) =>
      (at % 2 === 0 ? here : there).transact([`key/free ${at}`], keyed('once')).signUp(),
    );
    const outcomes = await Promise.allSettled(racing);
    expect(outcomes.filter(({ status }) => status === 'rejected')).toMatchObject(
      Array(5).fill({ reason: conflict }),
    );
    expect(await idsIn(here, 'key/free')).toHaveLength(1);
    expect((await idsIn(here, '')).filter((id) => id.startsWith('\ufeff'))).toEqual([]);
  },

  async 'nothing may change an actor after its removal'(here, there) {
    for (const id of ['gone/a', 'gone/b']) await here.at(id, patient).add(40);
    for (const what of ['method', 'touch', 'caught', 'state', 'timer', 'entry'] as const)
      await expect(
        there.transact(['gone/a', 'gone/b'], keyed('gone')).afterRemoval(what),
        what,
      ).rejects.toMatchObject(misused('the actor "gone/a" after its remove()'));
    expect(await centsOf(here, 'gone/a', 'gone/b')).toEqual([40, 40]);
  },

  async 'a state that cannot be stored or indexed is blamed on its own actor'(here) {
    for (const what of ['state', 'index'] as const)
      await expect(
        here.transact(['spoilt/a', 'spoilt/b', 'spoilt/c'], patient).spoil(what),
        what,
      ).rejects.toMatchObject(misused(`actor "spoilt/b", the ${what} `));
    expect(await idsIn(here, 'spoilt/')).toEqual([]);
  },

  async 'no name of a method reaches a transaction'(here) {
    await here.at('at/other', patient).add(50);
    const method = Reflect.get(here.at('at/own', patient), 'quorate.transact:transfer');
    await expect(method(['at/own', 'at/other'], -50)).rejects.toMatchObject({
      code: 'ERR_OPTION_INVALID',
      message: expect.stringContaining('has no method'),
    });
    expect(await centsOf(here, 'at/own', 'at/other')).toEqual([undefined, 50]);
  },

  async 'a transaction that catches the error of a method fails, with its own error if it has one'(
    here,
    there,
  ) {
    const both = ['caught/main', 'caught/spare'];
    await here.at('caught/spare', patient).add(10);
    await expect(here.transact(both, patient).payFromEither(10, true)).rejects.toMatchObject(
      rejectedWith('DECLINED'),
    );
    await expect(here.transact(both, keyed('caught')).payFromEither(10, false)).rejects.toMatchObject(
      misused('after its method "add" had thrown'),
    );
    expect(await centsOf(there, ...both)).toEqual([undefined, 10]);
    await here.at('caught/main', patient).add(15);
    expect(await there.transact(both, keyed('caught')).payFromEither(10, false), 'the key is unused').toBe(5);
  },

  async 'a method creates its actor, and a look does not'(here, there) {
    await here.transact(['new/called', 'new/seen'], patient).signUp();
    expect(await here.transact(['new/first', 'new/called'], patient).balances()).toEqual([0, 0]);
    expect(await idsIn(there, 'new/')).toEqual(['new/called']);
  },

  async 'the due timers of all actors run first'(here, there) {
    for (const id of ['due/a', 'due/b']) await here.at(id, patient).add(5);
    await Promise.all(['due/a', 'due/b'].map((id) => here.at(id, patient).earn(0)));
    expect(await here.transact(['due/a', 'due/b'], patient).balances()).toEqual([10, 10]);
    expect(await centsOf(there, 'due/a', 'due/b')).toEqual([10, 10]);
  },

  async 'the limits of a handler apply to all actors together'(here) {
    const ids = upTo(32).map((at) => `limit/${at}`);
    await expect(here.transact(ids, patient).fill(313, 0)).rejects.toMatchObject(
      misused('too large together'),
    );
    expect(await idsIn(here, 'limit/')).toEqual([]);
    await here.transact(ids, keyed('limit')).fill(2, 10);
    expect(await idsIn(here, 'limit/')).toHaveLength(32);
  },

  async 'of two transactions that each read what the other changes, one wins'(here, there) {
    const race = async (name: 'claimUnlessPaid' | 'leaveUnlessAlone' | 'writeUnlessWritten', at: number) => {
      const ids = [`race/${name} ${at} a`, `race/${name} ${at} b`];
      if (name === 'leaveUnlessAlone' || (name === 'writeUnlessWritten' && at % 2 === 0))
        await here.transact(ids, patient).book('before', false);
      const outcomes = await Promise.allSettled([
        here.transact(ids, patient)[name](),
        there.transact(ids.toReversed(), patient)[name](),
      ]);
      expect(
        outcomes.filter(({ status }) => status === 'rejected'),
        name,
      ).toMatchObject([{ reason: rejectedWith('DECLINED') }]);
    };
    for (const name of ['claimUnlessPaid', 'leaveUnlessAlone', 'writeUnlessWritten'] as const)
      await Promise.all(upTo(20).map((at) => race(name, at)));
  },

  async 'transfers among few actors keep the total, which every reading transaction sees'(here, there) {
    const ids = upTo(4).map((at) => `few/${at}`);
    for (const id of ids) await here.at(id, patient).add(1_000);
    const pay = async (wallets: Wallets, first: number) => {
      for (let at = first; at < first + 10; at++) {
        const pair = [at % 4, (at + 1 + (first % 3)) % 4].map((one) => ids[one] as string);
        await wallets
          .transact(pair, at % 2 === 0 ? patient : keyed(`few ${first} ${at}`))
          .transfer(1 + first);
        const balances = await wallets.transact(ids, patient).balances();
        expect(balances.reduce((sum, cents) => sum + cents)).toBe(4_000);
      }
    };
    await Promise.all(upTo(6).map((first) => pay(first % 2 === 0 ? here : there, first)));
  },
};

export async function expectTransactions(one: GroupSource, other: GroupSource): Promise<void> {
  await using here = await openWallets(one);
  await using there = await openWallets(other);
  for (const [name, promise] of Object.entries(promises))
    await promise(here, there).catch((cause: unknown) => {
      throw new Error(`not kept: ${name}`, { cause });
    });
}

/** See `stored-data/write-transactions.mjs`. */
export async function expectStoredTransactions(cluster: GroupSource): Promise<void> {
  await using wallets = await openWallets(cluster);
  const expectKept = async (key: string, left: number) => {
    expect(await wallets.transact(['ada', 'bö'], keyed(key)).transfer(10)).toBe(left);
    await expect(wallets.transact(['bö', 'ada'], keyed(key)).transfer(10)).rejects.toMatchObject({
      code: 'ERR_CONFLICT',
    });
    await expect(
      wallets.transact(['absent', 'ada'], keyed(`${key} refused`)).transfer(1),
    ).rejects.toMatchObject(rejectedWith('OVERDRAWN'));
  };
  expect(await idsIn(wallets, '')).toEqual(['ada', 'bö']);
  await wallets.at('absent', patient).add(5);
  await expectKept('snapshot é', 90);
  await expectKept('log é', 80);
  expect(await centsOf(wallets, 'ada', 'bö', 'absent')).toEqual([80, 20, 5]);
}
