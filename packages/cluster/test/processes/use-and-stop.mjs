/**
 * A program that starts a cluster, uses it, stops it, and must then end by itself. On purpose it leaves waiting calls,
 * a late deadline and a signal that is never aborted. Argument: a directory.
 */
import { Cluster } from '@quorate/cluster';

const cluster = await Cluster.start({
  nodes: 2,
  storage: { directory: process.argv[2] },
  stateMachine: new URL('../machines/ledger.mjs', import.meta.url),
});
console.log((await cluster.propose('used')).id);
await cluster.session('named').propose('too');
console.log(await cluster.query('size'));
await cluster.faults.partition([['a'], ['b']]);
// The leader answers reads until its lease of 100 ms has run out.
await new Promise((resolve) => setTimeout(resolve, 200));
const options = { timeoutMs: 600_000, signal: new AbortController().signal };
const waiting = [cluster.propose('never', options), cluster.query('size', options)];
const codes = waiting.map((call) =>
  call.then(
    () => 'done',
    (error) => error.code,
  ),
);
await new Promise((resolve) => setImmediate(resolve));
await cluster.stop();
console.log((await Promise.all(codes)).every((code) => /^ERR_(STOPPED|OUTCOME_UNKNOWN)$/.test(code)));
