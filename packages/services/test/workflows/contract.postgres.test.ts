import { afterAll, describe } from 'vitest';
import { isTurnOf } from '../../../core/test/ci-sample.ts';
import { RealPostgres } from '../rows/site.ts';
import { testWorkflows } from './on-clusters.ts';

const server = await RealPostgres.start();
afterAll(() => server.stop());

// `contract.etcd.test.ts` runs the same engine as the log does.
const homes = isTurnOf(2) ? (['log', 'rows'] as const) : (['rows'] as const);

describe.each(homes)('two instances with the actors in the %s', (actors) =>
  testWorkflows(
    async () => {
      const storage = { postgres: { ...server.newPrefix(), actors } };
      return [{ storage }, { storage }];
    },
    Number(actors === 'rows'),
  ),
);
