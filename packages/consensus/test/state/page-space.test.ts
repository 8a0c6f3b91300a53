/** The copies that reads keep, on a disk that something else fills. */
import type { FileSystem } from '@quorate/storage';
import { expect, test } from 'vitest';
import { type PageCopy, PageSpace } from '../../src/state/pages/page-space.ts';

test('the oldest idle read ends when other writes have used the margin', async () => {
  const disk = { totalBytes: 200e6, freeBytes: 100e6 };
  const space = new PageSpace({ space: async () => disk } as unknown as FileSystem, '/data');
  const ended: string[] = [];
  for (const name of ['backup', 'older read', 'newer read']) {
    const copy: PageCopy = {
      protectsData: name === 'backup',
      async end() {
        ended.push(name);
        disk.freeBytes += 50e6;
        space.forget(copy);
      },
    };
    await space.makeRoom(copy, 1);
  }
  await space.restoreMargin();
  expect(ended).toEqual([]);
  disk.freeBytes = 1e6;
  await space.restoreMargin();
  expect(ended).toEqual(['older read']);
});
