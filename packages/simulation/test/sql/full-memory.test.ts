// @module-tag slow
/** A database whose pages have no disk takes no more data than the memory of its process can hold. */
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { Database } from '@quorate/sql';
import { databaseService } from '@quorate/sql/internal';
import { expect, test } from 'vitest';
import { World } from '../../src/world/world.ts';

const noMemory = { code: 'ERR_OVERLOADED', details: { resource: 'memory' } };
const insert = 'insert into t values (zeroblob(?))';
const url = 'postgres://app@127.0.0.1/app';

function withFullMemory(options: ClusterOptions, script: (db: Database) => Promise<void>): Promise<void> {
  const world = new World({ seed: 1 });
  const process = world.machine('host').spawn({ services: [databaseService] });
  async function play(): Promise<void> {
    const db = await Database.open((await process.start(options)) as Cluster, 'shop');
    await db.run('create table t (v)');
    await db.run(insert, [400_000]);
    process.memory.leakedShare = 0.8;
    await world.sleep(3_000);
    await script(db);
  }
  return world.complete('the script', play(), 200_000).finally(() => world.end());
}

test.for<[string, ClusterOptions]>([
  ['in memory', { nodes: 1, storage: 'memory' }],
  ['on a store without scratch files', { storage: { postgres: { url, scratchDirectory: false } } }],
])('a database %s rejects new data, except into the pages that deletions have freed', ([, options]) =>
  withFullMemory(options, async (db) => {
    await expect(db.run(insert, [20_000])).rejects.toMatchObject(noMemory);
    await expect(db.transaction((tx) => tx.run(insert, [20_000]))).rejects.toMatchObject(noMemory);
    await db.run('create table if not exists t (v)');
    expect((await db.run('delete from t')).changes).toBe(1);

    await db.run(insert, [20_000]);
    await expect(db.run(insert, [800_000])).rejects.toMatchObject(noMemory);
    expect(await db.query('select length(v) bytes from t')).toEqual([{ bytes: 20_000 }]);
  }),
);

test.for<[string, ClusterOptions]>([
  ['in a directory', { nodes: 1, storage: { directory: '/data' } }],
  ['on a store with scratch files', { storage: { postgres: { url } } }],
])('a database %s still takes data', ([, options]) =>
  withFullMemory(options, async (db) => expect((await db.run(insert, [800_000])).changes).toBe(1)),
);
