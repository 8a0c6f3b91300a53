/** The table of short-lived entries, against a `Map`. */
import { expect, test } from 'vitest';
import { ShortLived } from '../../src/actor/short-lived.ts';
import { seededRandom } from '../../src/index.ts';

test('it holds what a map holds, also when many more entries are open than it has slots', () => {
  const random = seededRandom(1);
  const [table, model] = [new ShortLived<{ id: number }>(), new Map<number, { id: number }>()];
  const base = 2 ** 51;
  for (let count = 1; count <= 10_000; count++) {
    const entry = { id: base + count };
    table.add(entry);
    model.set(entry.id, entry);
    const id = base + 1 + random.below(count);
    const found = table.get(id);
    expect(found).toBe(model.get(id));
    if (found !== undefined && model.delete(id)) table.delete(found);
  }
  expect([table.size, table.all()]).toEqual([model.size, [...model.values()]]);
});
