/** A value in a view equals the actor's, or reading it raises. */
import { schemaScriptFor } from '@quorate/cluster/store/format/schema-script';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../../../core/test/ci-sample.ts';
import { type RealPostgres, Site } from '../site.ts';
import { events, runModel } from './model.ts';

const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('max_connections=100', 'fsync=off');
});
afterAll(() => shared[Symbol.asyncDispose]());

const plantedFaults = [
  [
    'a removal leaves a row',
    /IF w\.is_removed THEN DELETE FROM [^;]*;/g,
    'IF w.is_removed THEN NULL;',
    'the view has other rows',
  ],
  ['an outdated value is shown', /coalesce\(w\.record, /g, '$&former, ', 'the view has another'],
] as const;

describe.concurrent('the model of a view', { timeout: 300_000 }, () => {
  test.for(oneInCi([1, 2, 3, 4]))(`holds through ${events.join(', ')} with seed %i`, (seed) =>
    runModel(server, `seed${seed}`, seed),
  );

  test.for(thirdInCi(plantedFaults.map((fault, at) => [...fault, at] as const)))(
    'fails when %s',
    async ([, from, to, error, at]) => {
      const [schema, script] = [
        `planted${at}`,
        await schemaScriptFor(`planted${at}`, { views: `planted${at}_views` }),
      ];
      expect(script.match(from)).not.toBeNull();
      await server.sql('SET ROLE shop', script.replace(from, to));
      await expect(runModel(server, schema, 1, ['no table'])).rejects.toThrow(error);
    },
  );
});
