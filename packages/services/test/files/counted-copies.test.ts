// @module-tag slow
/** What the controller of the file store tells `health()` about the copies of blocks. */
import { expect, test } from 'vitest';
import { startUpkeep } from '../../src/files/repair/upkeep.ts';
import { Files } from '../../src/index.ts';
import { blockBytes, contentOf, eventually, observed } from './files-cluster.ts';
import { withFiles } from './in-simulation.ts';

const uncounted = ['the copies of the file blocks have not been counted yet'];

test(
  'blocks are a problem until they are counted, at the start and after the restart of a node',
  withFiles(async (files, { simulated, clock, faults }) => {
    await files.writeFile('/file', contentOf('file', 8 * blockBytes));
    let isSlow = true;
    const beforeAsk = async ({ type }: { readonly type: string }): Promise<void> => {
      while (type === 'list' && isSlow) await simulated.sleep(50);
    };
    const service = await startUpkeep(observed(simulated, { beforeAsk }), simulated.stopped, {
      isForHandOver: false,
    });
    const report = async () => [await service.problems?.(200), service.copies?.()];
    expect(await report()).toEqual([uncounted, null]);
    isSlow = false;
    await eventually(clock, 'nothing was counted', async () => (await report())[1] !== null);
    expect(await report()).toEqual([[], { missing: 0, fewest: 3 }]);

    isSlow = true;
    await faults.restart('d');
    expect([await service.problems?.(1_500), service.copies?.()]).toEqual([uncounted, null]);
    isSlow = false;
  }),
);

test(
  'the count has the missing copies, and a file with one replica is a problem',
  withFiles(
    async (files, { simulated, faults }) => {
      const service = await startUpkeep(simulated, simulated.stopped, { isForHandOver: false });
      const report = async () => {
        await simulated.sleep(10_000);
        return [await service.problems?.(1_000), service.copies?.()];
      };
      await files.writeFile('/file', contentOf('file', 8 * blockBytes));
      await using single = await Files.open(simulated, { blockBytes, replicas: 1 });
      await single.writeFile('/single', contentOf('single', 8 * blockBytes));
      expect(await report()).toEqual([
        [expect.stringMatching(/replicas: 1.* \("\/single"\)$/)],
        { missing: 0, fewest: 1 },
      ]);
      await files.rm('/single');
      await faults.kill('c');
      expect(await report()).toEqual([['8 file blocks are missing copies'], { missing: 8, fewest: 2 }]);
    },
    { nodes: 3 },
  ),
);

test(
  'an idle store restores blocks that were deleted from the disk of a running node',
  withFiles(
    async (files, { simulated, blocksOf, diskOf }) => {
      await files.writeFile('/file', contentOf('file', 8 * blockBytes));
      await simulated.sleep(30_000);
      const { fileSystem, directory } = diskOf('b');
      for (const block of (await blocksOf('b')).keys())
        await fileSystem.remove(`${directory}/${block.slice(0, 2)}/${block}`);
      await simulated.sleep(600_000);
      expect((await blocksOf('b')).size).toBe(8);
    },
    { nodes: 3, virtualMsMax: 700_000 },
  ),
);
