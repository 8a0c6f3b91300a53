/** One run of one release: `node app.js VERSION DIRECTORY`. With a third argument it dies by SIGKILL there. */
import { Cluster } from 'quorate';

const [version, directory = './data', crash] = process.argv.slice(2);
const patient = { timeoutMs: 20_000 };

await using cluster = await Cluster.start({
  stateMachine: new URL(`./accounts-${version}.js`, import.meta.url),
  storage: { directory },
});
// The first leader starts the upgrade immediately, so this kills the process partway through it.
if (crash === 'in-the-upgrade') {
  cluster.once('leader', () => process.kill(process.pid, 'SIGKILL'));
  await cluster.query('ada', patient);
  process.kill(process.pid, 'SIGKILL');
}

// The calls wait until this version is active.
const before = await cluster.query('ada', patient);
const deposits = version === '1' ? [{ euros: 0.1 }, { euros: 0.2 }] : [{ cents: 100 }];
for (const deposit of deposits) await cluster.propose({ to: 'ada', ...deposit }, patient);
const after = await cluster.query('ada', patient);
const line = `version ${version}: ada had ${before}, and has ${after}\n`;
await new Promise((resolve) => process.stdout.write(line, resolve));
if (crash === 'at-the-end') process.kill(process.pid, 'SIGKILL');
