import { expect, test } from 'vitest';
import { noTimers } from '../../src/actors/actor.ts';
import { packState } from '../../src/actors/packed-state.ts';
import { ActorTable } from '../../src/actors/replicated/actor-table.ts';

test('a change in place leaves the rows of an earlier snapshot and the digest intact', () => {
  const table = new ActorTable();
  const put = (count: number) => table.put('a', { state: packState(count), timers: noTimers });
  put(1);
  put(2);
  const { digest, lastRevision } = table;
  const rows = table.rows();
  // The end of another snapshot must not release the first.
  expect([...table.rows()]).toHaveLength(1);
  put(3);
  put(4);

  const restored = Object.assign(new ActorTable(), { lastRevision });
  for (const row of rows) restored.restoreRow(row);
  expect(restored.get('a')?.state).toBe(packState(2));
  expect(restored.digest).toBe(digest);
  expect(table.get('a')?.state).toBe(packState(4));
});
