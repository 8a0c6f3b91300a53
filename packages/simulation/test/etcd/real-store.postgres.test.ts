/** The store keeps the promises of `Store` on a real PostgreSQL behind pgbouncer. `npm run test:postgres` runs it. */
import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { platformOf } from '@quorate/cluster/platform/platform';
import { systemClock } from '@quorate/core';
import type { Store, StoreUse } from '@quorate/storage/stores/store';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Database } from '../../../storage/dist/stores/postgres/database.js';
import { loadDriver } from '../../../storage/dist/stores/postgres/pg-driver.js';
import { checkPostgresOptions } from '../../../storage/dist/stores/postgres-options.js';
import { addressOf } from '../../../storage/test/stores/postgres/address.ts';
import { eventually, RealPostgres, urlOf } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { testStore } from './store-behaviour.ts';

let server: RealPostgres;
let pooler: { readonly port: number };
beforeAll(async () => {
  server = await RealPostgres.start();
  pooler = await server.startPooler();
});
afterAll(() => server?.stop());

async function open(url: string, prefix: string, access: StoreUse['access'] = 'create'): Promise<Store> {
  const store = await platformOf(undefined).openStore(
    { postgres: { url, prefix, schema: 'My-app' } },
    { access },
  );
  onTestFinished(() => store.close());
  return store;
}

testStore(async (work) => {
  const [{ prefix }, address] = [server.newPrefix(), await addressOf(pooler)];
  await work({
    prefix: `${prefix}/`,
    open: (access) => open(urlOf(address), prefix, access),
    pause: (ms) => setTimeout(ms),
    async whileDown(during) {
      address.leadTo(undefined);
      await during().finally(() => address.leadTo(pooler));
    },
  });
}, 'postgres');

test('pruning keeps the proof for a store that has slept, and ends its watch', async () => {
  const { url, prefix } = server.newPrefix();
  const [sleeper, busy] = [await open(url, prefix), await open(url, prefix)];
  const put = () => busy.transact([], [{ put: `${prefix}/a`, value: new Uint8Array(0) }]);
  const { revision } = await put();
  await sleeper.transact([], [{ get: `${prefix}/a` }]);
  await Promise.all(Array.from({ length: 10_300 }, put));
  const kept = await server.sql(`SELECT count(*) FROM "My-app".commits WHERE prefix = '${prefix}'`);
  expect(Number(kept)).toBeLessThan(8_400);
  const ends: string[] = [];
  sleeper.watch(
    `${prefix}/`,
    revision,
    () => undefined,
    ({ message }) => ends.push(message),
  );
  await eventually(() => expect(ends).toEqual([expect.stringContaining('too far behind')]));
  expect(await sleeper.transact([], [{ get: `${prefix}/a` }])).toMatchObject({ revision: revision + 10_300 });
});

test('plain rows are not read from tables that were restored since the last exchange', async () => {
  const { url, prefix } = server.newPrefix();
  const options = checkPostgresOptions({ url, prefix, schema: 'restored' });
  const parts = { driver: await loadDriver(), options, clock: systemClock, nonce: randomUUID };
  const database = new Database({ ...parts, access: 'create' });
  onTestFinished(() => database.close());
  const writes = [{ guards: [], operations: [{ put: `${prefix}/a`, value: Uint8Array.of(7) }] }];
  const { reading } = await database.exchange({ writes, reads: [], since: null, presenceKey: undefined });
  const wanted = [{ key: `${prefix}/a`, revision: reading.revision }];
  expect(await database.fetch(wanted)).toEqual([Buffer.of(7)]);
  // This gives the table a new file, as a restore does.
  await server.sql('VACUUM FULL restored.prefixes');
  expect(await database.fetch(wanted)).toEqual([]);
});
