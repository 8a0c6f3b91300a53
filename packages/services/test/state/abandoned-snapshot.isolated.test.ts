/** A snapshot keeps what has changed since it began, which must not outlive a reader that has given up. */
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { SnapshotMap } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { SavedMap } from '../../src/collections/saved-map.ts';

setFlagsFromString('--expose-gc');
const collect: () => void = runInNewContext('gc');

function savedMap() {
  const map = new SavedMap<number, object>();
  return { map, begin: () => void map.rows((value) => [value]) };
}

function snapshotMap() {
  const map = new SnapshotMap<number, object>();
  return { map, begin: () => void map.snapshot() };
}

test.each(Object.entries({ savedMap, snapshotMap }))(
  '%s frees a deleted value, although it keeps changing',
  async (_name, create) => {
    const { map, begin } = create();
    let isFreed = false;
    const registry = new FinalizationRegistry(() => {
      isFreed = true;
    });
    map.set(1, {});
    map.set(2, {});
    registry.register(map.get(1) as object, undefined);
    begin();
    map.delete(1);
    for (let round = 0; round < 20 && !isFreed; round++) {
      map.set(2, {});
      collect();
      await setImmediate();
    }
    expect(isFreed).toBe(true);
  },
);
