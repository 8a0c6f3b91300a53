/**
 * Starts a cluster or a client with the release in a folder, adds one to a key, and prints the sum or the error as JSON.
 * After a success it runs until its input ends.
 *
 *     node one-start.mjs BUILD start|connect OPTIONS
 */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const [build = '', method = '', options = ''] = process.argv.slice(2);
const { resolve } = createRequire(join(build, 'package.json'));
const load = (/** @type {string} */ name) => import(pathToFileURL(resolve(name)).href);
const [{ Cluster }, { Kv }] = [await load('quorate'), await load('quorate/services')];
const patient = { timeoutMs: 120_000 };

try {
  const limits = method === 'start' ? { startTimeoutMs: patient.timeoutMs } : patient;
  const cluster = await Cluster[method]({ ...JSON.parse(options), ...limits });
  const kv = await Kv.open(cluster, patient);
  console.log(JSON.stringify({ starts: await kv.increment('starts', 1, patient) }));
  await once(process.stdin.resume(), 'end');
  await cluster.stop();
} catch (error) {
  console.log(JSON.stringify({ code: Object(error).code, message: Object(error).message }));
}
process.exit();
