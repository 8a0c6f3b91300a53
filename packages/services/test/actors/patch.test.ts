/** The size of patches whose state has moved far. */
import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import type { PackedState } from '../../src/actors/packed-state.ts';
import { patched, patchOf } from '../../src/actors/replicated/patch.ts';

const random = seededRandom(1);
const text = (length: number) => Array.from({ length }, () => random.below(36).toString(36)).join('');

test.each([2_500, 20_000])('a history that slides by %i bytes makes a patch of about that size', (bytes) => {
  const [head, history, added] = [text(20), text(200_000), text(bytes)];
  for (const after of [head + history.slice(bytes) + added, head + added + history.slice(0, -bytes)]) {
    const patch = patchOf(head + history, after as PackedState);
    expect(patched(head + history, patch)).toBe(after);
    const parts = patch instanceof Uint8Array ? [patch] : patch;
    expect(parts.reduce((sum, part) => sum + part.length, 0)).toBeLessThan(2 * bytes);
  }
});
