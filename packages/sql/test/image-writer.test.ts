/** Receiving a database: the stored part of a transfer, and damage on the way. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { MemoryFileSystem, SnapshotStore } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { ImageWriter } from '../../consensus/src/replica/pages/image-writer.ts';
import { PageFolder } from '../../consensus/src/state/pages/page-folder.ts';
import { encodeHead, pageBytes, sealed } from '../../consensus/src/state/pages/page-format.ts';

const count = 1_100;
const pages = Buffer.concat(
  Array.from({ length: count }, (_, at) => sealed(Buffer.alloc(pageBytes, at), at)),
);
const bytes = Buffer.concat([Buffer.alloc(4), encodeHead({ format: 1, count, digest: 0, timeMs: 0 }), pages]);
const pagesAt = bytes.length - pages.length;
const image = { group: 0, epoch: 1, index: 9, reign: 1, sizeBytes: bytes.length };
const directory = '/a/state/0';

async function receiver() {
  const disk = new MemoryFileSystem();
  const fileSystem = disk.mount();
  await fileSystem.makeDirectory(directory);
  const snapshots = await SnapshotStore.open({ fileSystem, directory: '/a/snapshots' });
  const open = () =>
    ImageWriter.open({ snapshots, folder: new PageFolder(fileSystem, '/a', 0), image, transfer: 7 });
  return { disk, fileSystem, snapshots, open };
}

test('a transfer resumes after the synced pages of a stored part', async () => {
  const { disk, fileSystem, open } = await receiver();
  // The fixture is what a writer left when it was suspended before the last page of this image.
  const file = await fileSystem.open(`${directory}/9-7.part`, 'create');
  await file.write([gunzipSync(readFileSync(`${import.meta.dirname}/9-7.part.gz`))], 0);
  await file.close();
  const writer = await open();
  await writer.append(bytes.subarray(0, pageBytes));
  expect(writer.nextOffset).toBe(pagesAt + 4 * 2 ** 20);
  await writer.append(bytes.subarray(writer.nextOffset));
  await writer.commit();
  expect(await fileSystem.list(directory)).toEqual(['1.db']);
  // The first page differs by its stamp.
  expect(pages.subarray(pageBytes).equals(disk.image(`${directory}/1.db`).subarray(pageBytes))).toBe(true);
});

test.each([3, count - 1])('a transfer with damage in page %i leaves nothing behind', async (page) => {
  const { fileSystem, snapshots, open } = await receiver();
  const damaged = Buffer.from(bytes);
  damaged[pagesAt + page * pageBytes] = 0;
  const writer = await open();
  await expect(writer.append(damaged).then(() => writer.commit())).rejects.toThrow(`page ${page} is damaged`);
  await writer.abort();
  expect(await fileSystem.list(directory)).toEqual([]);
  expect(snapshots.latest(0)).toBeUndefined();
});
