// @module-tag slow
/** Repair and collection go on while a node answers, but its disk is busy, hangs or fails in part. */
import { CodedError } from '@quorate/core';
import { expect, test } from 'vitest';
import { Files } from '../../src/index.ts';
import { range } from '../contract/steps.ts';
import { blockBytes, blockNamesOf, contentOf, copiesOn, untilExactly } from './files-cluster.ts';
import { runInSimulation, type SimulationOptions, withFiles } from './in-simulation.ts';

const content = contentOf('content', 40 * blockBytes);
const others = ['a', 'b', 'c'];

test.for([
  ['hangs in a write', { hang: ['rename'] }],
  ['cannot be read', { fail: { errno: 'EIO', on: ['list', 'open', 'create'] } }],
] as const)('a node whose disk %s counts as lost', ([, conditions]) =>
  withFiles(async (files, cluster) => {
    const { faults } = cluster.simulated;
    await files.writeFile('/file', content);
    await faults.disk('d', conditions);
    await files.writeFile('/again', content.subarray(0, 4 * blockBytes));
    await cluster.simulated.sleep(20_000);
    await untilExactly(cluster, [content], others);
    await faults.heal();
    await untilExactly(cluster, [content]);
  })(),
);

/** On node d this call fails for the paths that end with what `spoiled` gives. */
function failing(call: 'list' | 'remove', spoiled: () => string | undefined): SimulationOptions {
  return {
    spoilDisk: (disk, node) => ({
      ...disk,
      async [call](path: string) {
        const end = spoiled();
        if (node === 'd' && end !== undefined && path.endsWith(end))
          throw new CodedError('ERR_DISK_FAILED', `${call} ${path}: EIO`, { errno: 'EIO' });
        return disk[call](path);
      },
    }),
  };
}

test('a folder that cannot be listed costs only the copies in it', () => {
  let folder: string | undefined;
  return withFiles(
    async (files, cluster) => {
      await files.writeFile('/file', content);
      const [block = ''] = (await cluster.blocksOf('d')).keys();
      folder = `/${block.slice(0, 2)}`;
      expect(await files.check()).toMatchObject({ unreachable: [], lacking: [] });
    },
    failing('list', () => folder),
  )();
});

test('a block that cannot be removed keeps no other', () => {
  let block: string | undefined;
  return withFiles(
    async (files, cluster) => {
      await files.writeFile('/file', content);
      [block] = (await cluster.blocksOf('d')).keys();
      await files.rm('/file');
      expect(await files.check()).toMatchObject({ excess: 1 });
      expect([...(await copiesOn(cluster))]).toEqual([[block, 1]]);
    },
    failing('remove', () => block),
  )();
});

test('a round lists and removes while uploads keep slow disks busy', () =>
  runInSimulation({ nodes: 3 }, async (cluster) => {
    const { simulated, nodes } = cluster;
    await using files = await Files.open(simulated, { blockBytes });
    const large = contentOf('large', 400 * blockBytes);
    await files.writeFile('/file', large);
    await files.check();
    for (const node of nodes) await simulated.faults.disk(node, { delayMs: 3 });
    let isBusy = true;
    const uploads = range(4).map(async (at) => {
      while (isBusy) await files.writeFile(`/load/${at}`, contentOf(`load ${at}`, 40 * blockBytes));
    });
    await files.rm('/file');
    await simulated.sleep(12_000);
    isBusy = false;
    const copies = await copiesOn(cluster, ['a']);
    await Promise.all(uploads);
    expect(blockNamesOf(large).filter((name) => copies.has(name))).toHaveLength(0);
  }));

test('a disk whose listing takes longer than a request may is listed in several pages', () =>
  runInSimulation({ nodes: 3 }, async ({ simulated }) => {
    await using files = await Files.open(simulated, { blockBytes });
    await files.writeFile('/file', contentOf('large', 400 * blockBytes));
    const before = await files.check();
    await simulated.faults.disk('c', { delayMs: 100 });
    expect(await files.check({ timeoutMs: 300_000 })).toEqual(before);
  }));
