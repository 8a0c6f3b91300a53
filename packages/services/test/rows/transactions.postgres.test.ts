/** Transactions on rows, with several instances. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, type PostgresOptions } from '@quorate/cluster';
import { seededRandom } from '@quorate/core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  expectStoredTransactions,
  keyed,
  openWallets,
  promises,
  type Wallets,
  walletsModule,
} from '../actors/transactions/contract.ts';
import { Children } from '../processes/child.ts';
import { installForRole, onRows, patient, type RealPostgres, Site, times } from './site.ts';

const shared = new Site();
let server: RealPostgres;
let pair: [Wallets, Wallets];
const stateMachines = { wallets: walletsModule };

async function start(site: Site, postgres: PostgresOptions) {
  const { cluster } = await site.start(postgres, undefined, { stateMachines });
  return { cluster, wallets: await openWallets(cluster) };
}

/** Makes backups while transfers among eight wallets are in flight. @returns their folders */
async function backUpUnderLoad(
  cluster: Cluster,
  callers: readonly Wallets[],
  folder: string,
): Promise<string[]> {
  const [first = expect.unreachable()] = callers;
  await times(8, (at) => first.at(`${at}`, keyed('opened')).add(1_000_000));
  await first.transact(['0', '1'], keyed('before')).transfer(1);
  let isOver = false;
  const load = times(8, async (caller) => {
    for (let turn = 0; !isOver; turn++) {
      const ids = [caller, (caller + 1 + (turn % 7)) % 8].map(String);
      await callers[caller % callers.length]?.transact(ids, patient).transfer(1 + caller);
    }
  });
  const folders = ['first', 'second'].map((name) => join(folder, name));
  try {
    for (const one of folders) await cluster.backup(one, patient);
  } finally {
    isOver = true;
    await load;
  }
  return folders;
}

async function expectWhole(wallets: Wallets): Promise<void> {
  const balances = await wallets.transact([...'01234567'], patient).balances();
  expect(balances.reduce((sum, cents) => sum + cents)).toBe(8_000_000);
  await expect(wallets.transact(['1', '0'], keyed('before')).transfer(1)).rejects.toMatchObject({
    code: 'ERR_CONFLICT',
  });
}

beforeAll(async () => {
  server = await shared.server();
  await installForRole(server);
  const open = async () => (await start(shared, onRows(server, { prefix: '/pair' }))).wallets;
  pair = await Promise.all([open(), open()]);
}, 120_000);
afterAll(() => shared[Symbol.asyncDispose]());

describe('on rows', { timeout: 180_000 }, () => {
  test.for(Object.entries(promises))('%s', ([, promise]) => promise(...pair));

  test('backups under load, and moves from rows and back, hold whole transactions and their keys', async ({
    onTestFinished,
  }) => {
    await using site = new Site();
    const { folder } = new Children(onTestFinished);
    const apps = await times(2, () => start(site, onRows(server, { prefix: '/source' })));
    const callers = apps.map(({ wallets }) => wallets);
    const ofRows = await backUpUnderLoad(
      apps[0]?.cluster ?? expect.unreachable(),
      callers,
      join(folder, 'rows'),
    );
    let onDisk: Cluster | undefined;
    for (const backup of ofRows) {
      const storage = { directory: `${backup} restored` };
      await Cluster.restore(backup, storage);
      onDisk = site.own(await Cluster.start({ storage, stateMachines, startTimeoutMs: patient.timeoutMs }));
      await expectWhole(await openWallets(onDisk));
    }
    if (onDisk === undefined) return expect.unreachable();
    const ofLog = await backUpUnderLoad(onDisk, [await openWallets(onDisk)], join(folder, 'log'));
    for (const [at, backup] of ofLog.entries()) {
      const postgres = onRows(server, { prefix: `/moved${at}` });
      await Cluster.restore(backup, { postgres });
      await expectWhole((await start(site, postgres)).wallets);
    }
  });

  test.for([
    ['among 4 wallets', 4, 0],
    ['among 1,000 wallets', 1_000, 0],
    ['among 100,000 wallets', 100_000, 0],
    ['to one hot wallet', 1, 0],
    ['beside slow ones', 4, 80],
  ] as const)('no transfer starves %s', async ([name, receivers, slowMs]) => {
    // All callers go on until the slowest has finished three transfers.
    const random = seededRandom(1);
    const draw = () => {
      const to = random.below(receivers);
      const others = receivers === 1 ? 1_000 : receivers;
      return [(to + 1 + random.below(others - 1)) % others, to].map((one) => `${name}/${one}`);
    };
    const rounds = Array<number>(slowMs > 0 ? 6 : 100).fill(0);
    await times(rounds.length, async (caller) => {
      while (Math.min(...rounds) < 3) {
        await pair[caller % 2]?.transact(draw(), patient).shift(caller < 2 ? slowMs : 0);
        rounds[caller] = (rounds[caller] ?? 0) + 1;
      }
    });
    let total = 0;
    for await (const { state } of pair[0].list(`${name}/`, patient)) total += state.cents;
    expect(total).toBe(0);
  });

  test('the rows of revision 5 keep their transfers and keys', async () => {
    await using site = new Site();
    const own = await site.server();
    await installForRole(own);
    await own.sql(readFileSync(join(import.meta.dirname, 'transactions.sql'), 'utf8'));
    await expectStoredTransactions((await start(site, onRows(own))).cluster);
  });
});
