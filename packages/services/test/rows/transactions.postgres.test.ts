/** Transactions on rows, with several instances. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PostgresOptions } from '@quorate/cluster';
import { afterAll, beforeAll, describe, test } from 'vitest';
import {
  expectStoredTransactions,
  openWallets,
  promises,
  type Wallets,
  walletsModule,
} from '../actors/transactions/contract.ts';
import { installForRole, onRows, type RealPostgres, Site } from './site.ts';

const shared = new Site();
let server: RealPostgres;
let pair: [Wallets, Wallets];

async function start(site: Site, postgres: PostgresOptions) {
  const { cluster } = await site.start(postgres, undefined, { stateMachines: { wallets: walletsModule } });
  return { cluster, wallets: await openWallets(cluster) };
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

  test('the rows of revision 5 keep their transfers and keys', async () => {
    await using site = new Site();
    const own = await site.server();
    await installForRole(own);
    await own.sql(readFileSync(join(import.meta.dirname, 'transactions.sql'), 'utf8'));
    await expectStoredTransactions((await start(site, onRows(own))).cluster);
  });
});
