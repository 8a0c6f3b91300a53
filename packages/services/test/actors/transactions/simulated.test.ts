// @module-tag slow
/** Transactions on simulated machines and stores. */
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { Site } from '../pages/site.ts';
import { asOf } from '../releases.ts';
import { type Way, ways } from '../ways.ts';
import { centsOf, expectTransactions, keyed, openWallets, patient } from './contract.ts';
import wallet from './wallet.mjs';

const url = new URL('simulated:wallets');
const stateMachines = { wallets: url };
const etcd = ways.etcd[0]?.[1] ?? expect.unreachable();
const twice = (options: Way[number][1]): Way => ['a', 'b'].map((name) => [name, options]);

test.for<[string, Way]>([
  ['one process', ways['one process']],
  ['a shared directory', ways['a shared directory']],
  ['several machines', ways['several machines']],
  ['etcd', twice(etcd)],
  ['the log in PostgreSQL', twice({ storage: { postgres: 'postgres://simulated/app' } })],
])('the contract holds on %s', ([, way]) => {
  const world = new World({ seed: 1 });
  const script = async () => {
    const clusters = await Promise.all(
      way.map(([name, options]) =>
        world
          .machine(name)
          .spawn({ modules: { [url.href]: wallet } })
          .start({ ...options, stateMachines }),
      ),
    );
    const [first = expect.unreachable()] = clusters;
    await expectTransactions(first, clusters.at(-1) ?? first);
  };
  return world.complete('the contract', script(), 200_000).finally(() => world.end());
});

test.for([
  ['Raft', 1, {}],
  ['Multi-Paxos', 2, {}],
  ['etcd', 1, etcd],
] as const)(
  'on %s, a transaction waits until the last member has left the format of 0.9.0',
  ([, seed, options]) => {
    const site = new Site(seed, ['a', 'b', 'c'], {
      ...options,
      stateMachines: { wallets: new URL('simulated:tally') },
    });
    site.definition = asOf('0.9.0', wallet);
    return site.play(async () => {
      await (await openWallets(site.cluster())).at('ada', patient).add(10);
      site.definition = wallet;
      for (const name of ['a', 'b']) await site.stop(name).then(() => site.start());
      const wallets = await openWallets(site.cluster());
      await expect(wallets.transact(['ada', 'bob']).transfer(1)).rejects.toMatchObject({
        code: 'ERR_UPGRADE_PENDING',
        message: expect.stringContaining('transactions can be used once'),
      });
      const waiting = wallets.transact(['ada', 'bob'], keyed('k')).transfer(3);
      expect(await wallets.at('ada', patient).add(1)).toBe(11);
      await site.stop('c').then(() => site.start());
      expect(await waiting).toBe(8);
      for (const name of site.members) site.world.machine(name).losePower();
      await site.start();
      const later = await openWallets(site.cluster('c'));
      expect(await later.transact(['ada', 'bob'], keyed('k')).transfer(3)).toBe(8);
      expect(await centsOf(later, 'ada', 'bob')).toEqual([8, 3]);
    });
  },
);
