/**
 * Writes data for later versions to open: `node write.mjs CHECKOUT NAME`, with a built checkout of the commit whose
 * data is to be kept. NAME becomes a folder beside this file, with a directory for each algorithm. Each replica ends
 * with snapshots at its own positions and a log after them, and both directories contain an epoch that has ended.
 *
 * `8056aac` was written by that commit, the first release. `state-4` was written by the first version whose snapshots
 * name their state machine, and `state-5` by the first whose snapshots contain the codes and details of errors.
 * `state-6` has lease time and named groups: `early` is in the snapshots of group 0, and `late` only in its log.
 * `placed` has, in both places, a group that was moved and one that was removed. `marks` has state hashes in its log
 * (format 4), which name who opened a session. `level-2` began at that level, and its
 * state hashes name the version of Node. The nodes are killed at the end, since a stop would take a snapshot.
 */
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const [checkout, name] = process.argv.slice(2);
if (checkout === undefined || name === undefined) throw new Error('Usage: node write.mjs CHECKOUT NAME');
const entry = createRequire(resolve(checkout, 'package.json')).resolve('quorate');
const { Cluster } = await import(pathToFileURL(entry).href);
const nodes = ['a', 'b', 'c'];

for (const [algorithm, before] of [
  ['raft', 'multi-paxos'],
  ['multi-paxos', 'raft'],
]) {
  const directory = join(import.meta.dirname, name, algorithm);
  rmSync(directory, { recursive: true, force: true });
  const cluster = await Cluster.start({
    algorithm: before,
    nodes,
    stateMachine: new URL('../machines/ledger.mjs', import.meta.url),
    storage: { directory },
    snapshotEveryBytes: 4_096,
    segmentBytes: 4_096,
  });
  // No later command of the session replaces it, so every snapshot has its outcome.
  const noFunds = { fail: 'no funds', code: 'NO_FUNDS', details: { balance: 3 } };
  await cluster
    .session('refused')
    .propose(noFunds)
    .catch(() => undefined);
  const session = cluster.session('writer');
  let written = 0;
  const write = async (count) => {
    for (let at = 0; at < count; at++) {
      await session.propose({ id: `command ${written++}`, fill: new Uint8Array(100).fill(written) });
    }
  };
  const writeAlarms = async (groupName) => {
    if (cluster.openGroup === undefined) return;
    const stateMachine = new URL('../machines/alarms.mjs', import.meta.url);
    const group = await cluster.openGroup(groupName, { stateMachine });
    await group.propose({ name: 'in a day', afterMs: 86_400_000 });
    for (let at = 0; at < 10; at++) {
      await group.propose({ name: `alarm ${at}`, afterMs: 50 });
      while ((await group.query(null)).set.length > 1);
    }
  };
  const writePlaced = async (when) => {
    if (cluster.removeGroup === undefined) return;
    const stateMachine = new URL('../machines/ledger.mjs', import.meta.url);
    for (const fate of ['moved', 'removed']) {
      const group = await cluster.openGroup(`${when}-${fate}`, { stateMachine, members: ['a', 'b'] });
      await group.propose(when);
      await group.reconfigure({ members: ['b', 'c'] });
    }
    await cluster.removeGroup(`${when}-removed`);
  };
  await writeAlarms('early');
  await writePlaced('early');
  await write(20);
  await cluster.reconfigure({ algorithm });
  // Each node misses some commands, so their snapshots are at different positions.
  for (const [at, node] of nodes.entries()) {
    await cluster.faults.kill(node);
    await write(10 + 4 * at);
    await cluster.faults.restart(node);
  }
  await write(28);
  await writeAlarms('late');
  await writePlaced('late');
  for (const node of nodes) await cluster.faults.kill(node);
  await cluster.stop();
  console.log(`${algorithm}: ${written} commands`);
}
