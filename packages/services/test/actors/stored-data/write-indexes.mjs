/**
 * Writes indexes for later versions to open, and prints a cursor. The log behind the snapshot has a scan, a call with
 * records, and both kinds of repair. Never run it again once a release has these formats.
 *
 *     node write-indexes.mjs --directory indexes --backup backup-indexes > indexes-cursor.txt
 *     node write-indexes.mjs --postgres URL > ../../rows/indexes-cursor.txt
 *
 * `rows/indexes.sql` is the output of `pg_dump --data-only --inserts --on-conflict-do-nothing` after the second, without
 * comments and commands of psql.
 */
import { parseArgs } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { editActors, findRunningActors } from '@quorate/services/internal';

const text = /** @type {const} */ ({ type: 'string' });
const {
  directory = '',
  backup,
  postgres,
} = parseArgs({
  options: { directory: text, backup: text, postgres: text },
}).values;
/** @type {import('@quorate/cluster').ClusterOptions} */
const place = postgres
  ? { storage: { postgres: { url: postgres, actors: 'rows' } } }
  : { nodes: 1, storage: { directory }, segmentBytes: 32_768 };
const patient = { timeoutMs: 60_000 };

/** @param {string} release @returns {Promise<{ cluster: Cluster, tickets: any }>} */
async function start(release) {
  const url = new URL(`../indexes/tickets.mjs?${release}`, import.meta.url);
  const cluster = await Cluster.start({ ...place, stateMachines: { tickets: url } });
  const tickets = await DurableActors.open(cluster, 'tickets', (await import(url.href)).default, patient);
  return { cluster, tickets };
}

const plain = await start('plain');
await plain.tickets
  .at('scanned', patient)
  .set({ owner: 'ada', rank: -1.5, due: new Date(5), tags: ['x', 'y'] });
for (const id of ['é', 'removed']) await plain.tickets.at(id, patient).set({ owner: 'bo', tags: ['x'] });
await plain.cluster.stop();

const first = await start('indexed');
process.stdout.write((await first.tickets.query('byOwner', { limit: 1 }, patient)).next);
await first.cluster.stop();

const { cluster, tickets } = await start('indexed');
const editor = await editActors(cluster, 'tickets', 'repair', patient);
await editor.reindex();
await tickets.query('byOwner', {}, patient);
await tickets.at('called', patient).set({ owner: 'ada', rank: 2, due: 'é'.repeat(99), tags: ['x'] });
// The actor that is replaced below stays stale.
await tickets.close();
const inspector = await (await findRunningActors(cluster, patient)).inspect('tickets');
const revisionOf = async (/** @type {string} */ id) => (await inspector.actor(id))?.revision ?? 0;
await editor.set('é', await revisionOf('é'), { owner: 'ada', rank: 0, due: -7n, tags: [], note: '' });
await editor.remove('removed', await revisionOf('removed'));
if (backup) await cluster.backup(backup, patient);
// Stopping a cluster on disk would write another snapshot. The lock files that remain are not stored.
if (postgres) await cluster.stop();
process.exit();
