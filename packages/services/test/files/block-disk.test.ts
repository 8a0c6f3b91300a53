/** Which folders the write of a block syncs, and what it does with the remains of an earlier one. */
import { diskError, type FileSystem, MemoryFileSystem } from '@quorate/storage';
import { expect, test } from 'vitest';
import { Lane } from '../../src/files/block-disk.ts';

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
  const lane = new Lane(disk, blocks);
  /** @returns the folders that were synced */
  const write = async (folder: string): Promise<string[]> => {
    await lane.write(folder.padEnd(64, '0'), lane.stage(Uint8Array.of(1, 2)));
    return synced.splice(0);
  };
  return { memory, disk, lane, write };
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

test('nothing of an interrupted write gets into the next block', async () => {
  const { memory, lane, write } = setUp();
  await memory.makeDirectory(`${blocks}/00`);
  const left = await memory.open(`${blocks}/00/incoming.tmp`, 'create');
  await left.write([new Uint8Array(10).fill(9)], 0);
  await left.close();
  await write('00');
  expect(await lane.read('0'.repeat(64))).toEqual(Uint8Array.of(1, 2));
  expect(await memory.list(`${blocks}/00`)).toEqual(['0'.repeat(64)]);
});
