/** One cluster is backed up, restored, split, recovered and moved to etcd, all on simulated machines, and keeps its data. */
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { Cluster, defineServiceActor } from '@quorate/cluster';
import { inspectDirectoryOn } from '@quorate/cluster/maintenance/inspection/inspect-directory';
import { readStoredCluster } from '@quorate/cluster/maintenance/inspection/stored-cluster';
import { recover } from '@quorate/cluster/maintenance/move/recover';
import { split } from '@quorate/cluster/maintenance/move/split';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { requireMemory } from '@quorate/cluster/node/memory/service-memory';
import { inspectPrefix } from '@quorate/cluster/store/inspect-prefix';
import { defineStateMachine, restoreTables, SortedMap, snapshotTables } from '@quorate/consensus';
import { World } from '@quorate/simulation/internal';

const names = defineStateMachine({ version: 1 }, () => {
  const map = new SortedMap();
  return {
    apply: (name) => void map.set(name, true),
    query: () => Array.from(map.range(), ([name]) => name),
    // A generator reads the live state, so commands have to wait for it.
    async *snapshot() {
      yield* snapshotTables({ names: map.range() });
    },
    restore(saved) {
      map.clear();
      return restoreTables(saved, { names: ([name]) => map.set(name, true) });
    },
  };
});
const writer = defineServiceActor((context) => ({
  receive() {
    requireMemory(context);
    return context.fileSystem.makeDirectory(context.directory);
  },
}));

const stateMachine = new URL('simulated:names');
const actor = new URL('simulated:writer');
const modules = { [stateMachine]: names, [actor]: writer };
const machines = { stateMachine, stateMachines: { names: stateMachine } };
const patient = { timeoutMs: 30_000 };

const write = async (cluster, node) => (await cluster.spawn('writer', actor)).at(node).ask(null, patient);

async function inOneProcess(world, tool, algorithm) {
  const process = world.machine('a').spawn({ modules });
  const cluster = await process.start({ ...machines, algorithm, storage: { directory: '/first' } });
  await cluster.ready();
  await cluster.propose('one');
  await (await cluster.openGroup('more', { stateMachine: 'names' })).propose('Ann');
  await cluster.faults.restart('b');
  assert.match(await cluster.prometheus(), /quorate_/);
  process.memory.leakedShare = 0.76;
  await world.sleep(3_000);
  await assert.rejects(write(cluster, 'a'), { code: 'ERR_OVERLOADED' });
  process.memory.leakedShare = 0;
  await world.sleep(10_000);
  await cluster.backup('/backup');
  await cluster[Symbol.asyncDispose]();
  assert.deepEqual((await inspectDirectoryOn(tool.platform, '/first')).problems, []);
  for (const directory of ['/first', '/backup']) {
    const stored = await readStoredCluster(directory, tool.platform);
    assert.match(await text(await stored.stateOf('more', names)), /Ann/);
  }
}

async function onAddresses(world, tool, algorithm) {
  await Cluster.restore('/backup', tool.on({ directory: '/restored' }));
  const { directories } = await split('/restored', '/split', tool.platform);
  const nodes = { a: 'a:7400', b: 'a:7401', c: 'a:7402' };
  const options = { ...machines, algorithm, nodes, secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79' };
  const start = ([here, directory]) =>
    world
      .machine('a')
      .spawn({ modules })
      .start({ ...options, here, storage: { directory } });
  const members = await Promise.all(Object.entries(directories).map(start));
  await members[0].propose('two', patient);
  await world.sleep(3_000);
  assert.equal((await members[0].health()).status, 'ok');
  await members[0].transferLeadership('b', patient);
  assert.ok((await observerOf(members[0]).transferAway('b', patient)).size > 0);
  for (const member of members) await member.stop();

  await recover(directories.a, '/recovered', tool.on({ ...machines, confirm: async () => undefined }));
  const survivor = await start(['a', '/recovered']);
  await survivor.backup('/second-backup');
  await survivor.stop();
}

async function onEtcd(world, tool) {
  const etcd = { endpoints: ['http://localhost:2379'], prefix: '/app' };
  await Cluster.restore('/second-backup', tool.on({ etcd }));
  const instance = await tool.start({ ...machines, storage: { etcd } });
  assert.deepEqual(await instance.query(null), ['one', 'two']);
  await assert.rejects(write(instance, 'local'), { code: 'ERR_OPTION_INVALID' });
  await instance.backup('/third-backup');
  const { problems } = await inspectPrefix({
    ...etcd,
    store: world.etcd.connect(tool.clock),
    clock: tool.clock,
  });
  assert.deepEqual(problems, []);
}

export async function operate(algorithm) {
  const world = new World({ seed: 1 });
  const tool = world.machine('a').spawn({ modules });
  for (const stage of [inOneProcess, onAddresses, onEtcd])
    await world.complete(stage.name, stage(world, tool, algorithm));
}
