import { afterAll, describe } from 'vitest';
import { RealPostgres } from '../rows/site.ts';
import { testWorkflows } from './on-clusters.ts';

const server = await RealPostgres.start();
afterAll(() => server.stop());

describe.each(['log', 'rows'] as const)('two instances with the actors in the %s', (actors) =>
  testWorkflows(
    async () => {
      const storage = { postgres: { ...server.newPrefix(), actors } };
      return [{ storage }, { storage }];
    },
    Number(actors === 'rows'),
  ),
);
