// @module-tag slow
/** A cluster that starts on an existing directory continues where it was, and a restarted node catches up. */
import { basename, join } from 'node:path';
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { decodeSegment, readSealed, writeSealed } from '@quorate/storage/internal';
import { describe, expect } from 'vitest';
import { test } from './platforms/both-platforms.ts';
import { platform } from './platforms/test-platform.ts';
import {
  algorithms,
  countsOf,
  eventually,
  freshIds,
  type Ledger,
  leaderOf,
  nodeIs,
  startLedger,
  temporaryDirectory,
  withOutstanding,
} from './running-cluster.ts';

/** So small that the log is compacted several times in a second of writing. */
const compacting = {
  segmentBytes: 16 * 1024,
  snapshotEveryBytes: 16 * 1024,
} satisfies Partial<ClusterOptions>;
const timeoutMs = 20_000;

function write(cluster: Cluster<Ledger>, ids: readonly string[]): Promise<void> {
  return withOutstanding(ids, 64, (id) => cluster.propose({ id, fill: new Uint8Array(100) }, { timeoutMs }));
}

/** Checks that every node gives the same answer, each asked at least once. */
async function expectEverywhere(cluster: Cluster<Ledger>, ids: readonly string[]): Promise<void> {
  const nodes = Object.keys(cluster.status().nodes).length;
  const last = await cluster.query('all', { timeoutMs });
  expect(new Map(last as [string, number][])).toEqual(new Map(ids.map((id) => [id, 1])));
  for (let ask = 0; ask < 2 * nodes; ask++) {
    await eventually('a replica has it all', async () => {
      const size = await cluster.query('size', { consistency: 'eventual', timeoutMs });
      return size === ids.length;
    });
  }
}

const logFiles = (directory: string, node: string): string[] =>
  platform.files.below(join(directory, node, 'log')).map((path) => basename(path));

/** Whether the node's complete log has a snapshot with entries that it never held itself. */
function hasInstalled(directory: string, node: string): boolean {
  const held = new Set<number>();
  for (const name of logFiles(directory, node).sort()) {
    for (const frame of decodeSegment(platform.files.read(join(directory, node, 'log', name))).frames) {
      if (frame.kind !== 'record') continue;
      const { record } = frame;
      if (record.type === 'entries') for (const { index } of record.entries) held.add(index);
      if (record.type !== 'snapshot') continue;
      for (let index = 1; index <= record.index; index++) if (!held.has(index)) return true;
    }
  }
  return false;
}

describe.each(algorithms)('%s', (algorithm) => {
  test('state, algorithm and members are those of the directory, whatever the options say', async () => {
    const storage = { directory: temporaryDirectory() };
    const first = await startLedger({ algorithm, nodes: ['x', 'y'], storage });
    const { position } = await first.propose('one', { timeoutMs });
    await first.session('named').propose('two', { timeoutMs });
    await first.stop();

    const other = algorithm === 'raft' ? 'multi-paxos' : 'raft';
    const second = await startLedger({ algorithm: other, nodes: 5, storage });
    const warnings: string[] = [];
    second.on('warning', ({ message }) => warnings.push(message));
    expect(second.status().algorithm).toBe(algorithm);
    expect(Object.keys(second.status().nodes)).toEqual(['x', 'y']);
    expect(await second.propose('three', { timeoutMs })).toEqual({ id: 'three', position: position + 2 });
    expect([...(await countsOf(second))]).toEqual([
      ['one', 1],
      ['two', 1],
      ['three', 1],
    ]);
    expect(warnings).toEqual([expect.stringContaining(`${algorithm} on x, y`)]);
  });

  test('a log that was cut short by snapshots gives the same state after a restart', async () => {
    const directory = temporaryDirectory();
    const ids = freshIds(1_500);
    const first = await startLedger({ algorithm, nodes: 2, storage: { directory }, ...compacting });
    await write(first, ids);
    await first.stop();
    for (const node of ['a', 'b']) {
      expect(logFiles(directory, node), 'old segments go').not.toContain('0000000000000001.log');
      expect((await platform.files.list(join(directory, node, 'snapshots'))).length).toBeGreaterThan(0);
    }
    const second = await startLedger({ algorithm, nodes: 2, storage: { directory }, ...compacting });
    await expectEverywhere(second, ids);
  });

  test('sessions live in log and snapshot: the death of all nodes at once costs no command and doubles none', async () => {
    const storage = { directory: temporaryDirectory() };
    const cluster = await startLedger({ algorithm, storage, ...compacting });
    const ids = freshIds(1_500);
    let acknowledged = 0;
    const load = withOutstanding(ids, 64, async (id) => {
      await cluster.propose({ id, fill: new Uint8Array(100) }, { timeoutMs });
      acknowledged += 1;
    });
    const nodes = ['a', 'b', 'c'];
    for (const enough of [500, 1_000]) {
      await eventually(`${enough} are acknowledged`, () => acknowledged >= enough);
      await Promise.all(nodes.map((node) => cluster.faults.kill(node)));
      await Promise.all(nodes.map((node) => cluster.faults.restart(node)));
    }
    await load;
    await expectEverywhere(cluster, ids);
  });

  test('a node that was down for a little while is sent the entries that it missed', async () => {
    const directory = temporaryDirectory();
    const cluster = await startLedger({ algorithm, storage: { directory } });
    const leader = await leaderOf(cluster);
    const follower = ['a', 'b', 'c'].find((node) => node !== leader) as string;
    const ids = freshIds(200);
    await write(cluster, ids.slice(0, 100));
    await cluster.faults.kill(follower);
    expect(cluster.status().nodes[follower]?.role).toBe('down');
    await write(cluster, ids.slice(100));
    await cluster.faults.restart(follower);
    await nodeIs(cluster, follower, ({ role }) => role === 'follower');
    await expectEverywhere(cluster, ids);
    await cluster.stop();
    expect(hasInstalled(directory, follower)).toBe(false);
  });

  test('a node that was down for longer than the log reaches back is sent a snapshot', {
    realInCi: algorithm === 'raft',
  }, async () => {
    const directory = temporaryDirectory();
    const cluster = await startLedger({ algorithm, storage: { directory }, snapshotEveryBytes: 16 * 1024 });
    const leader = await leaderOf(cluster);
    const follower = ['a', 'b', 'c'].find((node) => node !== leader) as string;
    const ids = freshIds(20_000);
    let written = 20;
    await write(cluster, ids.slice(0, written));
    await cluster.faults.kill(follower);
    // The log in memory reaches back to the snapshot before the last one.
    const snapshotsSince = new Set<string>();
    while (snapshotsSince.size < 4) {
      await write(cluster, ids.slice(written, written + 100));
      written += 100;
      for (const name of await platform.files.list(join(directory, leader, 'snapshots'))) {
        if (name.endsWith('.qsnap')) snapshotsSince.add(name);
      }
    }
    await cluster.faults.restart(follower);
    await eventually('a snapshot is installed', () => hasInstalled(directory, follower));
    await expectEverywhere(cluster, ids.slice(0, written));
    // It is a full member again: without another node it completes the majority.
    const third = ['a', 'b', 'c'].find((node) => node !== leader && node !== follower) as string;
    await cluster.faults.kill(third);
    await cluster.propose('with its help', { timeoutMs });
  });
});

test('a warning names each node that an interrupted operation has left without a vote, and how it gets one', async () => {
  const directory = temporaryDirectory();
  const first = await startLedger({ storage: { directory } });
  await first.propose('one', { timeoutMs });
  await first.stop();
  // As a process leaves it that was killed while it replaced b, and another one while d joined.
  const name = 'cluster.json';
  const { disks, ...identity } = (await readSealed(platform.system.fileSystem, join(directory, name))) ?? {};
  const { b: _, ...others } = disks as Record<string, string>;
  const left = { ...identity, members: ['a', 'c'], joining: ['b', 'd'], disks: others };
  await writeSealed(platform.system.fileSystem, { directory, name }, left);
  await platform.files.remove(join(directory, 'b'));

  const warnings: string[] = [];
  const start = async (): Promise<Cluster<Ledger>> => {
    const cluster = await startLedger({ storage: { directory } });
    cluster.on('warning', ({ message }) => warnings.push(message));
    await cluster.propose('two', { timeoutMs });
    return cluster;
  };
  const second = await start();
  await eventually('both warnings', () => warnings.length >= 2);
  expect(warnings.sort()).toEqual([
    expect.stringMatching(/^member b is a learner.*replace\('b'\)/),
    expect.stringMatching(/^node d is a learner that was never admitted/),
  ]);
  await second.replace('b', { timeoutMs });
  expect(Object.keys(second.status().nodes)).toEqual(['a', 'b', 'c']);
  await second.stop();
  warnings.length = 0;
  await (await start()).faults.kill('a');
  expect(warnings).toEqual([]);
});

test('options that agree with the directory are no reason for a warning', async () => {
  const storage = { directory: temporaryDirectory() };
  await (await startLedger({ nodes: 1, storage })).stop();
  const cluster = await startLedger({ nodes: 1, storage });
  const warnings: unknown[] = [];
  cluster.on('warning', (warning) => warnings.push(warning));
  await cluster.propose('one', { timeoutMs });
  expect(warnings).toEqual([]);
});

test('a node whose log ends in a torn commit goes on without it, and the app is told', {
  realInCi: true,
}, async () => {
  const directory = temporaryDirectory();
  const first = await startLedger({ nodes: 2, storage: { directory } });
  await first.propose('one', { timeoutMs });
  await first.stop();
  const path = join(directory, 'b', 'log', logFiles(directory, 'b').sort()[0] as string);
  const bytes = platform.files.read(path);
  // As after a power failure during the very last write.
  const end = decodeSegment(bytes).frames.at(-1)?.end ?? 0;
  await platform.files.write(path, bytes.fill(0, end - 16, end));
  const cluster = await startLedger({ nodes: 2, storage: { directory } });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  expect(await cluster.propose('two', { timeoutMs })).toMatchObject({ id: 'two', position: 2 });
  expect(warnings).toEqual([
    expect.stringMatching(
      /^b: the last commit of the log was torn.*; path: .*\.log; position: \d+; bytes: \d+$/,
    ),
  ]);
});
