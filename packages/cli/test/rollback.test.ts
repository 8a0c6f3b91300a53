import { expect, test } from 'vitest';
import { rollbackOf } from '../src/rollback.ts';

test('actors in rows rule out the releases up to 0.5.0, whatever formats the log has', async () => {
  const told = [{ level: 5, services: 6, database: 0, actors: 0 }];
  expect(await rollbackOf(told)).toEqual(['0.4.0', '0.5.0', '0.6.0', '0.7.0']);
  expect(await rollbackOf(told, true)).toEqual(['0.6.0', '0.7.0']);
});
