/** The operations that `cost` counts. They run in waves, one after the other, so that every run forms the same batches. */
import type { Cluster } from '@quorate/cluster';
import { invariant } from '@quorate/core';
import { Kv, Locks } from '@quorate/services';
import { Database } from '@quorate/sql';
import { preparedTexts } from '../../measurement/load/register-command.ts';
import { httpCall, onRuns, onTickets, query, workflow } from './app-operations.ts';

/** @param at its position in the wave */
type Call = (at: number) => Promise<unknown>;

export interface Operation {
  readonly prepare: (cluster: Cluster) => Promise<Call>;
  readonly waveSize: number;
  readonly waves: number;
  readonly snapshotEveryBytes?: number;
  readonly nodes?: number;
  readonly stateMachines?: Readonly<Record<string, URL>>;
}

const single = { waveSize: 1, waves: 256 };
const batched = { waveSize: 256, waves: 32 };
const patient = { timeoutMs: 60_000 };
const value = 'x'.repeat(16);

export const operations = {
  'write-1': { ...single, prepare: write },
  'write-256': { ...batched, prepare: write },
  'put-1': { ...single, prepare: put },
  'put-256': { ...batched, prepare: put },
  'put-snapshots': { ...batched, waves: 128, snapshotEveryBytes: 2 ** 18, prepare: put },
  'get-1': { ...single, waves: 2_048, prepare: get },
  'get-256': { ...batched, prepare: get },
  'lock-1': { ...single, waves: 128, prepare: lock },
  'lock-256': { ...batched, prepare: lock },
  'transact-256': { ...batched, prepare: oneShard },
  'two-shards-1': { ...single, waves: 64, prepare: twoShards },
  'sql-run-1': { ...single, prepare: sqlRun },
  'sql-run-256': { ...batched, prepare: sqlRun },
  'sql-query-1': { ...single, waves: 2_048, prepare: sqlQuery },
  'sql-query-256': { ...batched, prepare: sqlQuery },
  'workflow-1': { ...single, ...onRuns, waves: 128, prepare: workflow },
  'http-call-1': { ...single, ...onTickets, prepare: httpCall },
  'actor-query-1': { ...single, ...onTickets, waves: 512, prepare: query },
} satisfies Record<string, Operation>;

export type OperationName = keyof typeof operations;
export const operationNames = Object.keys(operations) as OperationName[];

/** These cover what differs between algorithms. */
export const protocolOperations: readonly OperationName[] = ['write-1', 'write-256', 'get-1'];

async function write(cluster: Cluster): Promise<Call> {
  const command = preparedTexts(1, value.length)(0, 0);
  await cluster.ready(patient);
  return () => cluster.propose(command, patient);
}

async function put(cluster: Cluster): Promise<Call> {
  const kv = await Kv.open(cluster, patient);
  return (at) => kv.put(`key/${at}`, value, patient);
}

async function get(cluster: Cluster): Promise<Call> {
  const kv = await Kv.open(cluster, patient);
  await Promise.all(Array.from({ length: batched.waveSize }, (_, at) => kv.put(`key/${at}`, value, patient)));
  return (at) => kv.get(`key/${at}`, patient);
}

async function lock(cluster: Cluster): Promise<Call> {
  const locks = await Locks.open(cluster, patient);
  return (at) => locks.using(`lock/${at}`, () => {}, patient);
}

async function oneShard(cluster: Cluster): Promise<Call> {
  return incrementAll(await Kv.open(cluster, patient), ['a', 'b']);
}

async function twoShards(cluster: Cluster): Promise<Call> {
  const kv = await Kv.open(cluster, { ...patient, shards: 2, replicas: 3 });
  const other = [...'bcdefgh'].find((tag) => kv.shardOf(tag) !== kv.shardOf('a'));
  invariant(other !== undefined, 'the tags cover both shards');
  return incrementAll(kv, ['a', other]);
}

function incrementAll(kv: Kv, tags: readonly string[]): Call {
  return (at) =>
    kv.transact(async (transaction) => {
      const keys = tags.map((tag) => `{${tag}}${at}`);
      const entries = await Promise.all(keys.map((key) => transaction.get(key)));
      for (const [side, key] of keys.entries()) transaction.put(key, Number(entries[side]?.value ?? 0) + 1);
    }, patient);
}

async function sqlRun(cluster: Cluster): Promise<Call> {
  const db = await openTable(cluster);
  return (at) => db.run('update t set value = ? where id = ?', [value, at], patient);
}

async function sqlQuery(cluster: Cluster): Promise<Call> {
  const db = await openTable(cluster);
  return (at) => db.query('select value from t where id = ?', [at], patient);
}

async function openTable(cluster: Cluster): Promise<Database> {
  const db = await Database.open(cluster, 'cost', patient);
  const rows = Array.from(
    { length: batched.waveSize },
    (_, at) => ['insert into t values (?, ?)', at, value] as const,
  );
  await db.batch([['create table t (id integer primary key, value)'], ...rows], patient);
  return db;
}
