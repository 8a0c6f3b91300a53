import { expect, test } from 'vitest';
import { failureOf } from '../../../src/stores/postgres/postgres-failure.ts';

test.each([
  ['function set_config', 'EXECUTE on the function pg_catalog.set_config'],
  ['table actor_states', 'DELETE on its tables'],
])('a role that may not use the %s is told which right it lacks', (what, advice) => {
  const denied = Object.assign(new Error(`permission denied for ${what}`), { code: '42501' });
  expect(failureOf('db:5432/shop', denied).message).toContain(advice);
});
