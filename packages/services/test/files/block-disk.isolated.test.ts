/** Which folders the write of a block syncs, and what it does with the remains of an earlier one. */
import type { FileSystem } from '@quorate/storage';
import { diskError, MemoryFileSystem } from '@quorate/storage/internal';
import { expect, test, vi } from 'vitest';
import { BlockDisk } from '../../src/files/node/block-disk.ts';

const blocks = '/a/services/blocks';
const above = [blocks, '/a/services', '/a'];

function setUp() {
  const memory = new MemoryFileSystem().mount();
  const synced: string[] = [];
  const disk: FileSystem = {
    ...memory,
    syncDirectory(directory) {
      synced.push(directory);
      return memory.syncDirectory(directory);
    },
  };
  const blockDisk = new BlockDisk(disk, blocks);
  /** @returns the folders that were synced */
  const write = async (folder: string): Promise<string[]> => {
    const name = folder.padEnd(64, '0');
    await blockDisk.inTurn(folder, (lane) => lane.write(name, lane.stage(Uint8Array.of(1, 2))));
    return synced.splice(0);
  };
  return { memory, disk, blockDisk, write };
}

test('the folders above are synced once, because an earlier life may have made them', async () => {
  const { write } = setUp();
  expect(await write('00')).toEqual([...above, `${blocks}/00`]);
  expect(await write('02')).toEqual([`${blocks}/02`]);
});

test('they are synced again after a folder was made and its name could not be synced', async () => {
  const { memory, disk, write } = setUp();
  await write('00');
  disk.makeDirectory = async (directory) => {
    await memory.makeDirectory(directory);
    throw diskError('EIO', 'sync-directory', blocks);
  };
  await expect(write('02')).rejects.toMatchObject({ code: 'ERR_DISK_FAILED' });
  disk.makeDirectory = memory.makeDirectory;
  expect(await write('02')).toEqual([...above, `${blocks}/02`]);
});

test('and after a folder was found missing', async () => {
  const { disk, write } = setUp();
  await write('00');
  vi.spyOn(disk, 'open').mockRejectedValueOnce(diskError('ENOENT', 'create', `${blocks}/00`));
  expect(await write('00')).toEqual([...above, `${blocks}/00`]);
});

test('a block of the other lane waits for a call that fails, which may have made the folders above', async () => {
  const { memory, disk, write } = setUp();
  await write('00');
  await write('01');
  disk.makeDirectory = async (directory) => {
    await memory.makeDirectory(directory);
    if (directory !== `${blocks}/02`) return;
    await new Promise(setImmediate);
    throw diskError('EIO', 'sync-directory', '/a/services');
  };
  const failing = expect(write('02')).rejects.toMatchObject({ code: 'ERR_DISK_FAILED' });
  expect(await write('03')).toEqual([...above, `${blocks}/03`]);
  await failing;
});

test('nothing of an interrupted write gets into the next block', async () => {
  const { memory, blockDisk, write } = setUp();
  await memory.makeDirectory(`${blocks}/00`);
  const left = await memory.open(`${blocks}/00/incoming.tmp`, 'create');
  await left.write([new Uint8Array(10).fill(9)], 0);
  await left.close();
  await write('00');
  expect(await blockDisk.inTurn('00', (lane) => lane.read('0'.repeat(64)))).toEqual(Uint8Array.of(1, 2));
  expect(await memory.list(`${blocks}/00`)).toEqual(['0'.repeat(64)]);
});
