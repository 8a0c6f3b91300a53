// @module-tag slow
/** What a node needs to open a database. This process never imports SQL itself. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { afterAll, expect, onTestFinished, test } from 'vitest';

const patient = { timeoutMs: 60_000 };
const folder = mkdtempSync(`${tmpdir()}/quorate-sql-`);

afterAll(() => rmSync(folder, { recursive: true }));

async function start(name: string): Promise<Cluster> {
  const cluster = await Cluster.start({
    nodes: 1,
    storage: { directory: `${folder}/${name}` },
    stateMachines: { id: new URL('./random-id.mjs', import.meta.url) },
    startTimeoutMs: 60_000,
  });
  onTestFinished(() => cluster.stop());
  return cluster;
}

async function openShop(name: string, heapMiB: number): Promise<string> {
  const line = [
    `--max-old-space-size=${heapMiB}`,
    `${import.meta.dirname}/open-shop.mjs`,
    `${folder}/${name}`,
  ];
  return (await promisify(execFile)(process.execPath, line)).stdout;
}

test('groups get different random values, and keep them in a restored cluster', async () => {
  const idsIn = async (cluster: Cluster): Promise<unknown[]> => {
    const ids: unknown[] = [];
    for (const name of ['one', 'other'])
      ids.push(
        await (await cluster.openGroup(name, { stateMachine: 'id', ...patient })).query(null, patient),
      );
    return ids;
  };
  const cluster = await start('ids');
  const ids = await idsIn(cluster);
  expect(ids[0]).not.toEqual(ids[1]);
  await cluster.backup(`${folder}/ids-backup`, patient);
  await Cluster.restore(`${folder}/ids-backup`, { directory: `${folder}/ids-restored` });
  expect(await idsIn(await start('ids-restored'))).toEqual(ids);
});

test('a node whose heap could not hold a result runs no SQL', async () => {
  expect(await openShop('small', 127)).toMatch(/^ERR_MODULE_INVALID .* 128 MiB.* 127 MiB/);
});

test('an app that does not import SQL backs up a database that another process has created', async () => {
  expect(await openShop('shop', 128)).toBe('written\n');
  const cluster = await start('shop');
  await cluster.backup(`${folder}/shop-backup`, patient);
});
