/**
 * Writes transactions with their keys, for later versions to open: some in a snapshot, and some in the log behind it. The
 * first build with that format has run this, and each release runs it with its number behind the names:
 *
 *     node write-transactions.mjs --directory transactions --backup backup-transactions
 *     node write-transactions.mjs --postgres URL
 */
import { parseArgs } from 'node:util';
import { DurableActors } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';
import wallet from '../transactions/wallet.mjs';

const text = /** @type {const} */ ({ type: 'string' });
const { values } = parseArgs({ options: { directory: text, backup: text, postgres: text } });
const { directory = '', backup, postgres } = values;
/** @type {import('@quorate/cluster').ClusterOptions} */
const place = postgres
  ? { storage: { postgres: { url: postgres, actors: 'rows' } } }
  : { nodes: 1, storage: { directory }, segmentBytes: 32_768 };
const stateMachines = { wallets: new URL('../transactions/wallet.mjs', import.meta.url) };
const patient = { timeoutMs: 60_000 };
const keyed = (/** @type {string} */ idempotencyKey) => ({ ...patient, idempotencyKey });

async function write(/** @type {string} */ key) {
  const cluster = await Cluster.start({ ...place, stateMachines });
  const wallets = await DurableActors.open(cluster, 'wallets', wallet, patient);
  await wallets.at('ada', keyed('opened')).add(100);
  await wallets.transact(['ada', 'bö'], keyed(key)).transfer(10);
  await wallets
    .transact(['absent', 'ada'], keyed(`${key} refused`))
    .transfer(1)
    .catch(({ details }) => console.log(details));
  return cluster;
}

await (await write('snapshot é')).stop();
const cluster = await write('log é');
if (backup) await cluster.backup(backup, patient);
// Stopping a cluster on disk would write another snapshot. The lock files that remain are not stored.
if (postgres) await cluster.stop();
process.exit();
