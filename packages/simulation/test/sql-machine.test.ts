// @module-tag slow
/** What an SQL state machine gets from its replica: upgrades, time and wake-ups. */
import { defineSqlMachine, type Sql } from '@quorate/sql';
import { expect, test } from 'vitest';
import type { WorkloadCluster } from '../src/workload/workload-cluster.ts';
import { patient, playInside } from './placed-workloads.ts';

const versionOf = (options: Parameters<typeof defineSqlMachine>[0]) =>
  defineSqlMachine<string, string, void, unknown[][]>(options, (sql) => ({
    apply: (name, { leaseTimeMs }) =>
      void sql.run('insert into alarms (name, due) values (?, ?)', name, leaseTimeMs + 5_000),
    query: (text) => sql.run(text).rows,
    wakeAtMs: () => sql.get<{ due: number }>('select due from alarms where due order by due limit 1')?.due,
    wake: ({ leaseTimeMs }) => void sql.run('update alarms set due = null where due <= ?', leaseTimeMs),
  }));

const first = versionOf({ version: 1, schema: (sql) => sql.run('create table alarms (name, due)') });
const secondWith = (schema: (sql: Sql) => unknown) => versionOf({ version: 2, previous: first, schema });

async function deploy(cluster: WorkloadCluster, stateMachine: typeof first, client: string) {
  for (const node of cluster.nodes) await cluster.faults.crash(node);
  cluster.deploy({ stateMachine });
  await Promise.all(cluster.nodes.map((node) => cluster.faults.restart(node)));
  return cluster.addClient<typeof first>(client);
}

test('it is added to a cluster, is woken, and its queries see the simulated clock', () =>
  playInside({ algorithm: 'raft', seed: 1 }, async (cluster) => {
    const app = await deploy(cluster, first, 'one');
    await app.propose('ann', patient);
    const read = async () =>
      (await app.query('select count(due), unixepoch() from alarms', patient))[0] ?? [];
    const [due, seconds] = await read();
    await cluster.sleep(20_000);
    expect([due, ...(await read())]).toEqual([1, 0, expect.closeTo(Number(seconds) + 20, -1)]);
  }));

test('a schema that fails on the data changes nothing, and a fixed one runs once on every replica', () =>
  playInside({ algorithm: 'raft', seed: 1, stateMachine: first }, async (cluster) => {
    for (const name of ['ann', 'ann']) await cluster.propose(name, patient);
    const mark = (sql: Sql) => sql.run("update alarms set name = name || '!'");
    const faulty = secondWith((sql) => mark(sql) && sql.run('create unique index i on alarms (name)'));
    await expect((await deploy(cluster, faulty, 'one')).propose('lost', patient)).rejects.toThrow(
      /schema\(\) of version 2 threw: UNIQUE constraint failed.*Nothing was changed/,
    );
    await (await deploy(cluster, secondWith(mark), 'two')).propose('bob', patient);
    const app = await deploy(cluster, secondWith(mark), 'three');
    for (const node of cluster.nodes)
      expect(await app.query('select name from alarms', { ...patient, node })).toEqual([
        ['ann!'],
        ['ann!'],
        ['bob'],
      ]);
  }));
