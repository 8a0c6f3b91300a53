/** The messages to a member that is catching up grow while it keeps up, and stay small otherwise. */
import { describe, expect, test } from 'vitest';
import {
  notePiece,
  pageBytes,
  pieceBytes,
  pieceBytesMin,
} from '../../../src/protocols/leadership/flow-control.ts';

const heartbeatMs = 100;
const bytesMax = 2 ** 20;
const [slow, fast] = [625, 100_000];

/** The sizes of pieces that are sent two at a time, over a round trip of 40 ms and these rates in bytes per ms. */
function pieces(rates: readonly number[]): number[] {
  const rate = { bytes: 0, atMs: 0 };
  let nowMs = 0;
  return rates.map((bytesPerMs) => {
    const bytes = Math.min(bytesMax, pieceBytes(rate, nowMs, heartbeatMs));
    notePiece(rate, bytes, nowMs, heartbeatMs);
    nowMs += Math.max(20, bytes / bytesPerMs);
    return bytes;
  });
}

function pages(rates: readonly number[]): number[] {
  let [bytes, tookMs] = [0, 0];
  return rates.map((bytesPerMs) => {
    bytes = Math.min(bytesMax, pageBytes(bytes, tookMs, heartbeatMs));
    tookMs = 40 + bytes / bytesPerMs;
    return bytes;
  });
}

describe.each(Object.entries({ pieces, pages }))('%s', (_, sizesAt) => {
  test('stay small at 5 Mbit/s', () => {
    expect(new Set(sizesAt(Array(20).fill(slow)))).toEqual(new Set([pieceBytesMin]));
  });

  test('grow on a fast link, and are small again as soon as one was slow', () => {
    expect(sizesAt([...Array(20).fill(fast), slow, slow]).slice(-2)).toEqual([bytesMax, pieceBytesMin]);
  });
});
