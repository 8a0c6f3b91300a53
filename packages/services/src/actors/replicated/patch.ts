/** The difference between two states, so that a small change to a large actor makes a small entry. */
import { type PackedState, stateFromBytes, stateToBytes } from '../packed-state.ts';

/** The whole state, or its parts in order: new bytes, and ranges of the former state. */
export type Patch = Uint8Array | readonly (Uint8Array | readonly [from: number, to: number])[];

const blockBytes = 256;
/** A state of up to this size is replaced as a whole. */
export const wholeBytesMax = 2 * blockBytes;
/** A block is found if it has moved by at most this much relative to the one before. It keeps the cost linear. */
const searchBytes = 8 * blockBytes;
/** The whole former state is searched after 2, 4, 8 and so on misses in a row, but only so often for one patch. */
const farSearchesMax = 16;

export function patchOf(before: string, after: PackedState): Patch {
  if (before.length <= wholeBytesMax) return stateToBytes(after);
  const parts: (Uint8Array | [from: number, to: number])[] = [];
  let covered = 0;
  const addNewBytes = (end: number): void => {
    if (end > covered) parts.push(stateToBytes(after.slice(covered, end) as PackedState));
  };
  for (let at = 0, shift = 0, farSearches = 0; at < after.length; at += blockBytes) {
    const block = after.slice(at, at + blockBytes);
    let from = findNear(before, block, at + shift);
    if (from < 0 && at > covered && farSearches < farSearchesMax) {
      const misses = (at - covered) / blockBytes + 1;
      if (!Number.isInteger(Math.log2(misses))) continue;
      farSearches += 1;
      from = before.indexOf(block);
    }
    if (from < 0) continue;
    addNewBytes(at);
    const last = parts.at(-1);
    if (Array.isArray(last) && last[1] === from) last[1] += block.length;
    else parts.push([from, from + block.length]);
    shift = from - at;
    covered = at + block.length;
  }
  addNewBytes(after.length);
  return parts;
}

/** @returns -1 if the block is not there */
function findNear(text: string, block: string, expected: number): number {
  if (text.slice(expected, expected + block.length) === block) return expected;
  const start = Math.max(0, expected - searchBytes);
  const found = text.slice(start, expected + block.length + searchBytes).indexOf(block);
  return found < 0 ? -1 : start + found;
}

export function patched(before: string, patch: Patch): PackedState {
  if (patch instanceof Uint8Array) return stateFromBytes(patch);
  const parts = patch.map((part) =>
    part instanceof Uint8Array ? stateFromBytes(part) : before.slice(...part),
  );
  return parts.join('') as PackedState;
}
