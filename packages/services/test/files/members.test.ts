// @module-tag slow
/** Files while the members change, step by step. `changing-members.isolated.test.ts` does the same at random and under faults. */
import type { ChangeProgress } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { Files, type FilesOptions } from '../../src/index.ts';
import { codeOf } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { Hold } from '../intercept.ts';
import {
  blockBytes,
  blockNamesOf,
  contentOf,
  copiesOn,
  eventually,
  observed,
  untilExactly,
} from './files-cluster.ts';
import { runInSimulation, type SimulatedFilesCluster, type SimulationOptions } from './in-simulation.ts';

const contents = range(12).map((at) => contentOf(`file ${at}`, 2 * blockBytes));
const film = contentOf('film', 16 * blockBytes);

async function writeAll(files: Files): Promise<void> {
  for (const [at, content] of contents.entries()) await files.writeFile(`/${at}`, content);
}

async function expectAll(files: Files): Promise<void> {
  for (const [at, content] of contents.entries()) expect(await files.readFile(`/${at}`)).toEqual(content);
}

function withStore(
  options: FilesOptions,
  run: (files: Files, cluster: SimulatedFilesCluster) => Promise<void>,
): () => Promise<void> {
  return () =>
    runInSimulation({ nodes: 3 }, async (cluster) => {
      await using files = await Files.open(cluster.simulated, { blockBytes, ...options });
      await writeAll(files);
      await run(files, cluster);
    });
}

for (const replicas of [1, 3]) {
  test(
    `with ${replicas} replicas, a move to other members takes all files along and reports its progress`,
    withStore({ replicas }, async (files, cluster) => {
      const progress: ChangeProgress[] = [];
      await cluster.simulated.reconfigure(
        { members: ['d', 'e', 'f'] },
        { onProgress: (one) => progress.push(one) },
      );
      expect(new Set((await copiesOn(cluster, ['d', 'e', 'f'])).values())).toEqual(new Set([replicas]));
      await expectAll(files);
      expect(progress).toContainEqual({ phase: 'copy', name: 'quorate-files', done: 24, total: 24 });
      expect([...new Set(progress.map(({ phase }) => phase))]).toEqual(['copy', 'catch-up', 'leave', 'fill']);
    }),
  );

  test(
    `with ${replicas} replicas, all nodes can be replaced in a row during an upload`,
    withStore({ replicas }, async (files, cluster) => {
      async function* source(): AsyncGenerator<Uint8Array> {
        yield film.subarray(0, 12 * blockBytes);
        await cluster.simulated.sleep(100);
        for (const node of ['a', 'b', 'c']) await cluster.simulated.replace(node);
        yield film.subarray(12 * blockBytes);
      }
      await files.writeFile('/film', source());
      expect((await files.check({ repair: false })).lacking).toEqual([]);
      expect(await files.readFile('/film')).toEqual(film);
      await expectAll(files);
    }),
  );
}

test(
  'a manifest that is in flight during a change commits only when the new members have its copies',
  withStore({}, async (_, cluster) => {
    const hold = new Hold();
    const before = (command: unknown) =>
      JSON.stringify(command).includes('file:/film') ? hold.pass() : undefined;
    // This client has not heard of the change when it sends its manifest, so only the fence can stop that.
    await using other = await Files.open(observed(cluster.addClient(), { before }), { blockBytes });
    const written = other.writeFile('/film', film);
    await hold.reached;
    await cluster.simulated.reconfigure({ members: ['d', 'e', 'f'] });
    hold.release();
    await written;
    const copies = await copiesOn(cluster, ['d', 'e', 'f']);
    expect(blockNamesOf(film).map((name) => copies.get(name))).toEqual(range(16).map(() => 3));
  }),
);

test(
  'blocks are not stored on nodes that are still joining',
  withStore({}, async (files, cluster) => {
    const { simulated } = cluster;
    const joiners = ['d', 'e', 'f', 'g'];
    const change = codeOf(
      simulated.reconfigure({ members: ['a', 'b', 'c', ...joiners] }, { stallTimeoutMs: 5_000 }),
    );
    const cutOff = new Set<string>();
    while (cutOff.size < joiners.length) {
      for (const to of joiners.filter((node) => simulated.nodes.includes(node) && !cutOff.has(node))) {
        for (const from of ['a', 'b', 'c']) await simulated.faults.link({ from, to, partitioned: true });
        cutOff.add(to);
      }
      await simulated.sleep(0.01);
    }
    await simulated.sleep(1_000);
    await files.writeFile('/film', film);
    expect((await copiesOn(cluster, joiners)).size).toBe(0);
    expect(await change).toBe('ERR_NO_QUORUM');
    expect(await files.readFile('/film')).toEqual(film);
  }),
);

test(
  'a live node that cannot hand over its last copies stays, unless the change is forced',
  withStore({ replicas: 1 }, async (files, { simulated }) => {
    simulated.faults.disk('c', { fail: { errno: 'EIO', on: ['read'] } });
    const rejected = { code: 'ERR_DATA_LOST', details: { option: 'force', nodes: ['c'] } };
    await expect(simulated.replace('c')).rejects.toMatchObject(rejected);
    await expect(simulated.reconfigure({ members: ['a', 'b', 'd'] })).rejects.toMatchObject(rejected);
    expect(simulated.nodes).toEqual(['a', 'b', 'c']);
    await simulated.faults.heal();
    await files.check();
    await expectAll(files);
    await simulated.faults.pause('c');
    await expect(simulated.reconfigure({ members: ['a', 'b'] })).rejects.toMatchObject(rejected);
    await simulated.reconfigure({ members: ['a', 'b'] }, { force: true });
    expect((await files.check()).lacking).not.toEqual([]);
  }),
);

test(
  'a node whose only copies the others cannot store stays, and accepts blocks again',
  withStore({ replicas: 1 }, async (files, cluster) => {
    const { simulated } = cluster;
    for (const node of ['a', 'b']) simulated.faults.disk(node, { fail: { errno: 'ENOSPC', on: ['rename'] } });
    expect(await codeOf(simulated.replace('c'))).toBe('ERR_DATA_LOST');
    await files.writeFile('/film', film, { timeoutMs: 10_000 });
    await expectAll(files);
  }),
);

test(
  'a node that is down with the last copies on its disk is restarted to hand them over',
  withStore({ replicas: 1 }, async (files, { simulated }) => {
    await simulated.faults.kill('c');
    await simulated.replace('c');
    await expectAll(files);
  }),
);

test(
  'a node that is down is removed without waiting for it if the others have its blocks',
  withStore({}, async (_, cluster) => {
    await cluster.faults.kill('c');
    await cluster.simulated.sleep(1_000);
    await cluster.simulated.reconfigure({ members: ['a', 'b', 'd'] }, { timeoutMs: 3_000 });
    expect([...(await copiesOn(cluster, ['d'])).values()]).toEqual(range(24).map(() => 1));
  }),
);

test(
  'a forced change still moves the blocks of the healthy nodes while the disk of another hangs',
  withStore({}, async (files, { simulated }) => {
    simulated.faults.disk('c', { hang: true });
    await simulated.sleep(100);
    await simulated.reconfigure({ members: ['d', 'e', 'f'] }, { force: true, timeoutMs: 10_000 });
    await expectAll(files);
  }),
);

test(
  'a change is not blocked by the repair lock of a dead client with a long ttlMs',
  withStore({}, async (files, cluster) => {
    await cluster.simulated.sleep(10_000);
    const hold = new Hold();
    const client = cluster.addClient();
    const beforeAsk = ({ type }: { type: string }) => (type === 'begin' ? hold.pass() : undefined);
    const other = await Files.open(observed(client, { beforeAsk }), { ttlMs: 120_000 });
    other.check().catch(() => undefined);
    await hold.reached;
    await client.kill();
    await cluster.simulated.reconfigure({ members: ['d', 'e', 'f'] });
    await expectAll(files);
  }),
);

for (const [isHealed, outcome] of [
  [true, 'hands over its last copies once the disk works again'],
  [false, 'is removed without force while the disk stays broken'],
] as const) {
  test(
    `a node that could not open its disk ${outcome}`,
    withStore({ replicas: isHealed ? 1 : 3 }, async (files, { simulated }) => {
      await simulated.faults.kill('c');
      simulated.faults.disk('c', { fail: { errno: 'EIO', on: ['open', 'read'] } });
      simulated.faults.restart('c').catch(() => undefined);
      await simulated.sleep(1_000);
      if (isHealed) await simulated.faults.heal();
      await (isHealed ? simulated.replace('c') : simulated.reconfigure({ members: ['a', 'b', 'd'] }));
      await expectAll(files);
    }),
  );
}

test('a change that keeps making progress has no deadline', () => {
  let beforeOpen = async (): Promise<void> => undefined;
  const spoilDisk: SimulationOptions['spoilDisk'] = (disk) => ({
    ...disk,
    open: (...given) => beforeOpen().then(() => disk.open(...given)),
  });
  return runInSimulation({ nodes: 3, spoilDisk }, async ({ simulated }) => {
    const files = await Files.open(simulated, { blockBytes });
    await writeAll(files);
    beforeOpen = () => simulated.sleep(400);
    const beganMs = simulated.clock.nowMs();
    await simulated.reconfigure({ members: ['d', 'e', 'f'] }, { stallTimeoutMs: 5_000 });
    expect(simulated.clock.nowMs() - beganMs).toBeGreaterThan(10_000);
    await expectAll(files);
  });
});

test(
  'blocks are repaired and collected while no Files is open',
  withStore({}, async (files, cluster) => {
    await files.writeFile('/film', film);
    await files.rm('/film');
    await files.close();
    await cluster.simulated.reconfigure({ members: ['a', 'b', 'c', 'd'] });
    await cluster.faults.kill('a');
    await eventually(
      cluster.clock,
      'the copies of the lost node were not made again',
      async () => [...(await copiesOn(cluster, ['b', 'c', 'd'])).values()].every((copies) => copies === 3),
      60_000,
    );
    await untilExactly(cluster, contents, ['b', 'c', 'd']);
  }),
);
