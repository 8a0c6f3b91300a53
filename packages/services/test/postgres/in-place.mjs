/**
 * Starts an instance with the release in a folder. For each line of its input, it ends the thread of its node. It prints
 * what each of these threads tells a service actor.
 *
 *     node in-place.mjs BUILD OPTIONS
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const [build = '', options = ''] = process.argv.slice(2);
const { Cluster } = await import(
  pathToFileURL(createRequire(join(build, 'package.json')).resolve('quorate')).href
);
const patient = { timeoutMs: 60_000 };
const cluster = await Cluster.start({ ...JSON.parse(options), startTimeoutMs: patient.timeoutMs });
const actors = await cluster.spawn('probe', pathToFileURL(join(build, 'probe.mjs')), patient);
const probe = actors.at(actors.nodes[0]);

let thread = await probe.ask('describe', patient);
console.log(JSON.stringify(thread));
for await (const _ of createInterface(process.stdin)) {
  const former = thread;
  probe.tell('exit');
  for (; thread.id === former.id; await sleep(100))
    thread = await probe.ask('describe', { timeoutMs: 1_000 }).catch(() => former);
  console.log(JSON.stringify(thread));
}
await cluster.stop();
