/** `quorate-bench postgres` starts its own server, and measures the log, the rows and plain transactions. */
import { expect, test } from 'vitest';
import { measurePostgres } from '../../dist/commands/postgres/measure-postgres.js';

test('each row has the rates of the actors and of the transactions, whose sums were checked', async () => {
  const conditions = { counters: 200, clients: [4], instances: [2], rounds: 1, durationMs: 200 };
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
});
