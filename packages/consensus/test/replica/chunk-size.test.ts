import { expect, test } from 'vitest';
import { ChunkSize } from '../../src/replica/snapshots/chunk-size.ts';

const growth = { bytesMax: 2_048, heartbeatMs: 100 };

/** The sizes of the chunks on a link with a round trip of 150 ms, and with each of these rates in turn. */
function sizesAt(size: ChunkSize, bytesPerMs: readonly number[]): number[] {
  size.answered(150);
  return bytesPerMs.map((rate) => {
    const { bytes } = size;
    size.sent(0);
    size.answered(150 + bytes / rate);
    return bytes;
  });
}

test.each([
  ['grow on a fast link', [99, 99, 99, 99, 99], [256, 512, 1_024, 2_048, 2_048]],
  ['take at most a heartbeat', [8, 8, 8, 8], [256, 512, 512, 512]],
  ['shrink when the link gets slower', [99, 99, 1, 1, 1, 1], [256, 512, 1_024, 512, 256, 256]],
])('chunks %s', (_, rates, sizes) => {
  expect(sizesAt(new ChunkSize(256, growth, 0), rates)).toEqual(sizes);
});

test('chunks shrink on a slow line, although the offer took as long as a chunk', () => {
  const size = new ChunkSize(256, growth, -9_000);
  expect(sizesAt(size, [0.1, 0.1, 0.1, 0.001, 0.001, 0.001])).toEqual([256, 128, 128, 128, 64, 64]);
});

test('chunks begin small again after a retry, whose answer is not timed', () => {
  const size = new ChunkSize(256, growth, 0);
  sizesAt(size, [99, 99]);
  size.sent(0);
  size.unanswered();
  size.answered(1);
  expect(size.bytes).toBe(256);
});
