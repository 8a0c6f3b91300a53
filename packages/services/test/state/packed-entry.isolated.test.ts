// @module-tag slow
/** A store keeps short encoded values as strings, which nobody else may notice. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { KeyTable } from '../../src/state/key-table.ts';
import { MachineContext } from '../../src/state/machine-context.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const newStore = (): KeyTable => new KeyTable(new MachineContext(), { record: () => undefined });

const write = fc.record({
  key: fc.constantFrom('a', 'b'),
  value: fc.oneof(
    fc.uint8Array(),
    fc.uint8Array({ minLength: 159, maxLength: 162 }),
    fc.constantFrom(null, 7, '', 'text ÿ'),
  ),
  expiry: fc.constantFrom<[] | [number]>([], [9_000]),
});

test('reads, a snapshot in progress and a restored store have the values as they were written', () => {
  fc.assert(
    fc.property(fc.array(write, { maxLength: 30, size: 'max' }), fc.array(write), (before, after) => {
      const [store, restored] = [newStore(), newStore()];
      const rows = new Map<string, unknown[]>();
      const putAll = (writes: typeof before): void => {
        for (const { key, value, expiry } of writes) {
          rows.set(key, [key, store.put(key, value, 0, undefined, expiry[0]), value, 0, ...expiry]);
          expect(store.get(key)?.value).toStrictEqual(value);
        }
      };
      putAll(before);
      const [snapshot, expected] = [store.rows(), [...rows.values()].sort()];
      putAll(after);
      for (const row of snapshot) restored.add(row);
      expect([...restored.rows()]).toStrictEqual(expected);
    }),
  );
});

test.each<[string, (store: KeyTable, key: string, value: Uint8Array) => void]>([
  ['written', (store, key, value) => store.put(key, value)],
  ['written with an expiry', (store, key, value) => store.put(key, value, 0, undefined, 9_000)],
  ['restored', (store, key, value) => store.add([key, 1, value, 0])],
  ['restored with an expiry', (store, key, value) => store.add([key, 1, value, 0, 9_000])],
])(
  'a short value that was %s takes no buffer, and no more heap than a long one',
  { tags: ['nightly'] },
  (_, add) => {
    const count = 20_000;
    const used = () => {
      // The second collection waits until the buffers of the first are freed.
      collectGarbage();
      collectGarbage();
      return getHeapStatistics();
    };
    const weigh = (bytes: number) => {
      const [store, value, before] = [newStore(), new Uint8Array(bytes), used()];
      for (let at = 0; at < count; at++) add(store, `key ${at}`, value);
      const after = used();
      const heap = (after.used_heap_size - before.used_heap_size) / count;
      return { store, heap, external: (after.external_memory - before.external_memory) / count };
    };
    const pairs = Array.from({ length: 5 }, () => ({ long: weigh(161), short: weigh(160) }));
    for (const { long, short } of pairs) {
      expect(long.external).toBeGreaterThan(140);
      expect(short.external).toBeLessThan(20);
    }
    // A single reading of the heap can be off by several percent, so the median decides.
    const ratios = pairs.map(({ long, short }) => short.heap / long.heap).sort((a, b) => a - b);
    expect(ratios[2]).toBeLessThan(1.05);
  },
);
