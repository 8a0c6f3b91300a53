// @module-tag slow
/** How an instance renews its connection to PostgreSQL. */
import { expect, test } from 'vitest';
import { simulateInstances } from '../instances/simulate-instances.ts';
import { ledger, read, write } from '../on-etcd/ledger.ts';

test('a connection is replaced each minute, but stays in use while no new one can be made', () =>
  simulateInstances({ seed: 1, engine: 'postgres', stateMachine: ledger }, async (run) => {
    const instance = await run.start();
    await run.sleep(80_000);
    expect([run.postgres.connections, instance.warnings]).toEqual([2, []]);
    run.postgres.isAtLimit = true;
    await run.sleep(100_000);
    const ids = await write(instance, 'a', 1);
    expect(instance.warnings).toEqual([expect.stringMatching(/the old one stays in use.*too many/)]);
    run.postgres.isAtLimit = false;
    await run.sleep(15_000);
    expect([run.postgres.connections, await read(instance)]).toEqual([3, ids]);
  }));
