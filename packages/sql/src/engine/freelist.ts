/** Reads the list of free pages, as https://www.sqlite.org/fileformat2.html#the_freelist describes it. */
import type { FindFreePages } from '@quorate/consensus/state/pages/page-store';

const firstTrunkAt = 32;
/** A trunk begins with the number of the next one, and the count of the leaves whose numbers follow. */
const [leafCountAt, leavesAt] = [4, 8];

/** SQLite counts pages from 1, and the store from 0. */
export const freePagesOf: FindFreePages = (read) => {
  const free = new Map<number, number>();
  for (let trunk = read(0).readUInt32BE(firstTrunkAt); trunk !== 0 && !free.has(trunk - 1); ) {
    const page = read(trunk - 1);
    const usedBytes = leavesAt + 4 * page.readUInt32BE(leafCountAt);
    free.set(trunk - 1, usedBytes);
    for (let at = leavesAt; at < usedBytes; at += 4) free.set(page.readUInt32BE(at) - 1, 0);
    trunk = page.readUInt32BE(0);
  }
  return free;
};
