/** The rule for appends, against the plain one that rewrites the whole last block whenever the addition fits. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { blocksToJoin, countOfWholeBlocks } from '../../src/files/last-blocks.ts';
import { type Block, blocksMax, sizeOfBlocks } from '../../src/files/manifest.ts';

const blockBytes = 2 ** 20;
const blocksOf = (sizes: readonly number[]): Block[] => sizes.map((size) => ({ name: '', size }));

/** @returns how many bytes were written */
function append(blocks: Block[], addedBytes: number): number {
  const joining = blocksToJoin(blocks, addedBytes, blockBytes);
  const joinedBytes = sizeOfBlocks(joining);
  const fits = joinedBytes + addedBytes <= blockBytes;
  const sizes = fits ? [joinedBytes + addedBytes] : [joinedBytes, addedBytes];
  blocks.length -= joining.length;
  blocks.push(...blocksOf(sizes.filter((size) => size > 0)));
  return joinedBytes + addedBytes;
}

test('only the last block is in pieces, and they are few', () => {
  const size = fc.integer({ min: 0, max: 20 }).chain((bits) => fc.integer({ min: 1, max: 2 ** bits }));
  fc.assert(
    fc.property(fc.array(size, { maxLength: 300, size: 'max' }), (additions) => {
      const blocks: Block[] = [];
      const full: number[] = [];
      let lastBytes = 0;
      for (const addedBytes of additions) {
        append(blocks, addedBytes);
        if (lastBytes + addedBytes > blockBytes) {
          full.push(lastBytes);
          lastBytes = 0;
        }
        lastBytes += addedBytes;
      }
      const pieces = blocks.slice(full.length);
      expect(blocks.slice(0, full.length)).toEqual(blocksOf(full));
      expect(sizeOfBlocks(pieces)).toBe(lastBytes);
      expect(pieces.length).toBeLessThanOrEqual(8);
      expect(countOfWholeBlocks(pieces)).toBeLessThanOrEqual(1);
    }),
  );
});

test('an append of 200 bytes writes less than a hundredth of a block on average', () => {
  const blocks: Block[] = [];
  let writtenBytes = 0;
  for (let at = 0; at < 20_000; at++) writtenBytes += append(blocks, 200);
  expect(writtenBytes / 20_000).toBeLessThan(blockBytes / 100);
});

test('short appends fill the last block that a file may have', () => {
  const blocks = blocksOf(Array(blocksMax - 2).fill(blockBytes));
  for (let at = 0; at < (2 * blockBytes) / 4_096; at++) {
    append(blocks, 4_096);
    expect(blocks.length).toBeLessThanOrEqual(blocksMax);
  }
  expect(sizeOfBlocks(blocks)).toBe(blocksMax * blockBytes);
});

test('an append reads few blocks of a file that was written with small ones, and an empty one reads none', () => {
  const blocks = blocksOf(Array(2_000).fill(1_024));
  expect(blocksToJoin(blocks, 1, blockBytes)).toHaveLength(16);
  expect(blocksToJoin(blocks, 0, blockBytes)).toEqual([]);
});
