/**
 * Writes indexes with work left for a later release, and prints a cursor of the first:
 *
 * - `stale` has actors that code without its indexes has changed, added and removed, on disk in the snapshot and in the log.
 * - `scanning` has an index whose scan has killed its process after 512 of 600 actors. On disk, that scan is in the log.
 *
 *     node write-unfinished-indexes.mjs --directory FOLDER --backup FOLDER
 *     node write-unfinished-indexes.mjs --postgres URL
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';

const text = /** @type {const} */ ({ type: 'string' });
const { values } = parseArgs({
  options: { directory: text, backup: text, postgres: text, die: { type: 'boolean' } },
});
const patient = { timeoutMs: 120_000 };

/** @param {Record<string, string>} releases for each definition, one of `tickets.mjs` */
async function start(releases, directory = values.directory ?? '') {
  const urlOf = (/** @type {string} */ name) =>
    new URL(`../indexes/tickets.mjs?${releases[name]}`, import.meta.url);
  const cluster = await Cluster.start({
    ...(values.postgres
      ? { storage: { postgres: { url: values.postgres, actors: 'rows' } } }
      : { nodes: 1, storage: { directory }, segmentBytes: 131_072 }),
    stateMachines: Object.fromEntries(Object.keys(releases).map((name) => [name, urlOf(name)])),
    startTimeoutMs: patient.timeoutMs,
  });
  /** @param {string} name @returns {Promise<any>} */
  const open = async (name) =>
    DurableActors.open(cluster, name, (await import(urlOf(name).href)).default, patient);
  return { cluster, open };
}

/** @param {any} tickets @param {string} part */
async function leaveStale(tickets, part) {
  await tickets.at(`${part}-changed`, patient).set({ owner: 'bo', tags: ['y'] });
  await tickets.at(`${part}-added`, patient).set({ owner: 'ada', rank: 2, tags: ['x'] });
  await tickets.at(`${part}-removed`, patient).remove();
}

async function writeUntilKilled() {
  const { open } = await start({ stale: 'plain', scanning: 'fatal' });
  await leaveStale(await open('stale'), 'log');
  await (await open('scanning')).query('byLead', {}, patient);
  assert.fail('the scan has not killed this process');
}

async function write() {
  const first = await start({ stale: 'indexed', scanning: 'plain' });
  const [stale, scanning] = [await first.open('stale'), await first.open('scanning')];
  await Promise.all(Array.from({ length: 600 }, (_, rank) => scanning.at(`t${rank}`, patient).set({ rank })));
  await stale.at('first', patient).set({ owner: 'ada', rank: 0 });
  for (const part of ['snapshot', 'log'])
    for (const fate of ['kept', 'changed', 'removed'])
      await stale.at(`${part}-${fate}`, patient).set({ owner: 'ada', rank: 1, tags: ['x'] });
  for (const index of ['byDue', 'byTag']) await stale.query(index, { prefix: ['x'] }, patient);
  process.stdout.write((await stale.query('byOwner', { limit: 1 }, patient)).next);
  await first.cluster.stop();

  const plain = { stale: 'plain', scanning: 'plain' };
  const second = await start(plain);
  await leaveStale(await second.open('stale'), 'snapshot');
  await second.cluster.stop();

  const killed = spawnSync(process.execPath, [...process.execArgv, ...process.argv.slice(1), '--die']);
  assert.equal(killed.signal, 'SIGKILL', `${killed.stderr}`);
  if (values.directory === undefined || values.backup === undefined) return;

  // A start on the directory itself would end with a snapshot.
  const copy = `${values.directory}-copy`;
  cpSync(values.directory, copy, { recursive: true, filter: (path) => !basename(path).startsWith('lock') });
  const { cluster } = await start(plain, copy);
  await cluster.backup(values.backup, patient);
  await cluster.stop();
  rmSync(copy, { recursive: true });
}

await (values.die ? writeUntilKilled() : write());
