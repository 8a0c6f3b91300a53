/** A build of 0.3.0 has run `node back-up-effects.mjs COPY backup-0.3.0`, with a copy of `effects-0.3.0`. */
import { Cluster } from '../../../../../test/fixtures/entries.mjs';
import '@quorate/services';

const [directory, backup] = process.argv.slice(2);
const module = new URL('../account.mjs', import.meta.url);
const cluster = await Cluster.start({
  stateMachines: { left: module, right: module },
  storage: { directory },
});
await cluster.backup(backup);
await cluster.stop();
