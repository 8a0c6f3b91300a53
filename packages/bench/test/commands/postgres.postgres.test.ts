// @module-tag rotating
/** `quorate-bench postgres` starts its own server, and measures the log, the rows and plain transactions. */
import { expect, test } from 'vitest';
import { measurePostgres, postgresOperations } from '../../dist/commands/postgres/measure-postgres.js';

test.for(postgresOperations)(
  'each row has the rates of a %s in actors and in SQL, whose sums were checked',
  async (operation) => {
    const conditions = { operation, counters: 200, clients: [4], instances: [2], rounds: 1, durationMs: 200 };
    const positive = expect.toSatisfy((rate: number) => rate > 0);
    expect(await measurePostgres(conditions, () => undefined)).toMatchObject({
      server: expect.stringMatching(/^PostgreSQL \d+/),
      rows: [
        {
          instances: 2,
          clients: 4,
          perSecond: positive,
          baselinePerSecond: positive,
          inRows: { perSecond: positive },
        },
      ],
    });
  },
);
