/**
 * Decides which blocks an append writes again.
 *
 * Appends fill a block up to `blockBytes`. Until it is full, it is stored as a few pieces, each more than twice as long as
 * the next. So a short append rewrites only a short piece, and full blocks end where they would if it rewrote them all.
 */
import { type Block, blocksMax, sizeOfBlocks } from './manifest.ts';

/** Up to this size, writing a piece again costs little beside its syncs. */
const shortBytes = 2 ** 14;
/** Appends leave fewer pieces than this. It bounds the reads for a file that was written with a smaller `blockBytes`. */
const piecesMax = 16;

/** The last blocks of `before` that become one. The addition joins them if it fits, and follows them otherwise. */
export function blocksToJoin(before: readonly Block[], addedBytes: number, blockBytes: number): Block[] {
  if (addedBytes === 0) return [];
  const pieces = before.slice(-piecesMax);
  while (sizeOfBlocks(pieces) > blockBytes) pieces.shift();
  if (sizeOfBlocks(pieces) + addedBytes > blockBytes) return pieces.length > 1 ? pieces : [];
  if (before.length === blocksMax) return pieces;
  const lastKept = pieces.findLastIndex(({ size }, at) =>
    staysBefore(size, sizeOfBlocks(pieces.slice(at + 1)) + addedBytes),
  );
  return pieces.slice(lastKept + 1);
}

/** How many blocks these are if the pieces of one count once. They hold less than twice as much as so many blocks. */
export function countOfWholeBlocks(blocks: readonly Block[]): number {
  return blocks.filter(({ size }, at) => !staysBefore(blocks[at - 1]?.size ?? 0, size)).length;
}

function staysBefore(pieceBytes: number, followingBytes: number): boolean {
  return pieceBytes > Math.max(shortBytes, 2 * followingBytes);
}
