/** The contract of the public API with two instances on a real PostgreSQL, one of them behind pgbouncer. */
import { afterAll, describe } from 'vitest';
import { RealPostgres, urlOf } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { testContract } from './every-way.ts';

let server: RealPostgres | undefined;
afterAll(() => server?.stop());

describe('on PostgreSQL', { timeout: 180_000 }, () =>
  testContract(async () => {
    server = await RealPostgres.start();
    return [server, await server.startPooler()].map((one) => ({ storage: { postgres: urlOf(one) } }));
  }),
);
