/** Fills the heap of one follower, and reports what becomes of the commands of an app's state machine. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';

const patient = { timeoutMs: 120_000 };
const stateMachine = new URL('./hoarder.mjs', import.meta.url);
const storage = { directory: process.argv[2] };
const cluster = await Cluster.start({ stateMachine, storage, electionTimeoutMs: [1_500, 3_000] });
cluster.on('warning', () => undefined);
cluster.on('node-down', () => process.exit(1));
process.on('disconnect', () => process.exit(1));
const outcomeOf = (command) => cluster.propose(command, patient).catch(({ code }) => code);

let last = await cluster.propose('add', patient);
const node = cluster.status().leader === 'a' ? 'b' : 'a';
for (let outcome = last; typeof outcome === 'number'; outcome = await outcomeOf('add')) {
  last = outcome;
  await cluster.query(null, { consistency: 'eventual', node, ...patient });
}
const together = await Promise.all(['add', 'other', 'add', 'add', 'other'].map(outcomeOf));
const applied = (await outcomeOf('clear')) - last;
while (typeof (await outcomeOf('add')) !== 'number') await sleep(100);
process.send({ together, applied });
