/** Runs `debts.mjs` on rows with a built release, until its input ends. It prints the outcome of one payment. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

const [release, url, folder, idempotencyKey] = process.argv.slice(2);
const module = pathToFileURL(`${folder}/earlier-debts.mjs`);
const source = readFileSync(new URL('../../actors/debts.mjs', import.meta.url), 'utf8');
writeFileSync(module, source.replaceAll(/@quorate\/(\w+)/g, `${release}/packages/$1/dist/index.js`));
const { Cluster } = await import(`${release}/packages/consensus/dist/index.js`);
const { DurableActors } = await import(`${release}/packages/services/dist/index.js`);
const { default: debts } = await import(module.href);
const patient = { timeoutMs: 60_000 };

let cluster;
try {
  const storage = { postgres: { url, actors: 'rows' } };
  cluster = await Cluster.start({
    storage,
    stateMachines: { debts: module },
    startTimeoutMs: patient.timeoutMs,
  });
  const actors = await DurableActors.open(cluster, 'debts', debts, patient);
  console.log(await actors.at('ada', { ...patient, idempotencyKey }).pay(5));
} catch ({ code }) {
  console.log(code);
}
await once(process.stdin.resume(), 'end');
await cluster?.stop();
